<!-- Uses every composable of @syncline/client/vue. Steps.svelte is the same page. -->
<script setup>
import { Tree } from "@syncline/client";
import { useChildren, useConnectionState, useFileUrl, useList, useNodeValue, useObject, usePending, usePresence, useSyncStatus, useUndo, useValue } from "@syncline/client/vue";
import { ref } from "vue";
import { syncer } from "./syncer.js";

const url = ref(null);
const name = ref("Ann");
const selected = ref(null);
const only = ref(null);
const { object, value: board } = useObject(syncer, url, () => ({ only: only.value, gracePeriod: 1000 }));
window.currentObject = () => object.value;
const peers = usePresence(object, () => ({ name: name.value }));
const snapshot = useValue(board);
const label = useNodeValue(() => board.value && new Tree(board.value, "nodes"), name);
const children = useChildren(() => board.value && new Tree(board.value, "nodes"), name);
const history = useUndo(object);
const pending = usePending(object);
const state = useConnectionState(syncer);
const status = useSyncStatus(syncer);
const glob = ref(null);
const limit = ref(2);
const search = ref();
const list = useList(syncer, glob, () => ({ order: ["/title"], limit: limit.value, search: search.value, count: true }));
const plan = useFileUrl(object, () => board.value?.plan, () => ({ name: name.value }));
</script>

<template>
  <input aria-label="URL" @change="url = $event.target.value || null" />
  <input aria-label="Only" @change="only = $event.target.value.split(' ')" />
  <h2>{{ label }}:{{ children.join() }}</h2>
  <h1>{{ Object.keys(board ?? {}).sort().join() }}</h1>
  <small>{{ status?.unsent }} unsent objects</small>
  <input aria-label="Search" v-model="search" />
  <input aria-label="Glob" v-model.lazy="glob" />
  <nav>{{ list.loading ? "loading" : list.entries.map((entry) => entry.value.title).join() }}</nav>
  <button @click="limit++">More of {{ list.total }}</button>
  <a :href="plan.url">Plan</a>
  <input aria-label="Name" v-model="name" />
  <p>{{ state }}, {{ pending }} pending, with {{ peers.map((peer) => peer.state.name).join() }}, {{ snapshot?.steps.length }} steps</p>
  <template v-if="board">
    <li v-for="step in board.steps" :key="step.id" @click="selected = step">{{ step.what }}{{ step.done ? "!" : "" }}</li>
    <output>{{ board.steps.filter((step) => step.done).length }} done</output>
    <button @click="selected.done = true">Finish</button>
    <button @click="board.steps = board.steps.filter((step) => !step.done)">Clear</button>
    <button @click="board.steps.splice(board.steps.indexOf(selected), 1)">Remove</button>
    <button :disabled="!history.canUndo" @click="history.undo()">Undo</button>
  </template>
</template>
