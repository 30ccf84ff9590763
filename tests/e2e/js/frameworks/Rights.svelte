<script>
  import { useCan, useMembers, useObject } from "@syncline/client/svelte";
  import { syncer } from "./syncer.js";

  let url = $state("");
  let action = $state("write");
  const board = useObject(syncer, () => url || null);
  const can = useCan(() => board.object, () => action, "/title");
  const people = useMembers(() => board.object);
</script>

<input aria-label="URL" bind:value={url} />
<input aria-label="Action" bind:value={action} />
<p>{board.error?.reason ?? board.value?.title},{can.current},{people.current.members[0]?.role}</p>
