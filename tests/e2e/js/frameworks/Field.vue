<script setup>
import { bindInput } from "@syncline/client";
import { useObject } from "@syncline/client/vue";
import { ref, watchEffect } from "vue";
import { syncer } from "./syncer.js";

const { value: board } = useObject(syncer, "board");
const field = ref();
watchEffect((onCleanup) => field.value && onCleanup(bindInput(field.value, board.value, "title")));
const cell = ref();
watchEffect((onCleanup) => cell.value && onCleanup(bindInput(cell.value, board.value, "title", { merge: false })));
</script>

<template>
  <input v-if="board" ref="field" />
  <textarea v-if="board" ref="cell" />
</template>
