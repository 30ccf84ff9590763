<script setup>
import { useCan, useMembers, useObject } from "@syncline/client/vue";
import { ref } from "vue";
import { syncer } from "./syncer.js";

const url = ref("");
const action = ref("write");
const { object, value: board, error } = useObject(syncer, () => url.value || null);
const can = useCan(object, action, "/title");
const people = useMembers(object);
</script>

<template>
  <input v-model="url" aria-label="URL" />
  <input v-model="action" aria-label="Action" />
  <p>{{ error?.reason ?? board?.title }},{{ can }},{{ people.members[0]?.role }}</p>
</template>
