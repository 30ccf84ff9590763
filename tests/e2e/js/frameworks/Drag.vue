<script setup>
import { Syncer } from "@syncline/client";
import { useObject } from "@syncline/client/vue";
import { ref } from "vue";
import draggable from "vuedraggable";
import Cards from "./GuideCards.vue";

const syncer = new Syncer({ url: new URLSearchParams(location.search).get("hub") });
const { value: board } = useObject(syncer, "cards");
const failure = ref("");
const assign = (tags) => {
  try {
    board.value.tags = tags;
  } catch (error) {
    failure.value = error.reason;
  }
};
</script>

<template>
  <template v-if="board">
    <Cards :board="board" />
    <draggable :model-value="board.tags" :item-key="(tag) => tag" @update:model-value="assign">
      <template #item="{ element }"><p>{{ element }}</p></template>
    </draggable>
    <output>{{ failure }}</output>
  </template>
</template>
