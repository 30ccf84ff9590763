<script>
  import { bindInput } from "@syncline/client";
  import { useObject } from "@syncline/client/svelte";
  import { syncer } from "./syncer.js";

  const board = useObject(syncer, "board");
</script>

{#if board.value}
  <input {@attach (field) => bindInput(field, board.value, "title")} />
  <textarea {@attach (cell) => bindInput(cell, board.value, "title", { merge: false })}></textarea>
{/if}
