<!-- Uses every function of @syncline/client/svelte. Steps.vue is the same page. -->
<script>
  import { Tree } from "@syncline/client";
  import { useChildren, useConnectionState, useFileUrl, useList, useNodeValue, useObject, usePending, usePresence, useSyncStatus, useUndo, useValue } from "@syncline/client/svelte";
  import { syncer } from "./syncer.js";

  let url = $state(null);
  let name = $state("Ann");
  let selected = $state(null);
  let only = $state(null);
  const opened = useObject(syncer, () => url, () => ({ only, gracePeriod: 1000 }));
  window.currentObject = () => opened.object;
  const board = $derived(opened.value);
  const peers = usePresence(() => opened.object, () => ({ name }));
  const snapshot = useValue(() => board);
  const label = useNodeValue(() => board && new Tree(board, "nodes"), () => name);
  const children = useChildren(() => board && new Tree(board, "nodes"), () => name);
  const history = useUndo(() => opened.object);
  const pending = usePending(() => opened.object);
  const connection = useConnectionState(syncer);
  const status = useSyncStatus(syncer);
  let glob = $state(null);
  let limit = $state(2);
  let search = $state();
  const list = useList(syncer, () => glob, () => ({ order: ["/title"], limit, search, count: true }));
  const plan = useFileUrl(() => opened.object, () => board?.plan, () => ({ name }));
</script>

<input aria-label="URL" onchange={(event) => (url = event.target.value || null)} />
<input aria-label="Only" onchange={(event) => (only = event.target.value.split(" "))} />
<h2>{label.current}:{children.current.join()}</h2>
<h1>{Object.keys(board ?? {}).sort().join()}</h1>
<small>{status.current?.unsent} unsent objects</small>
<input aria-label="Search" bind:value={search} />
<input aria-label="Glob" onchange={(event) => (glob = event.target.value)} />
<nav>{list.current.loading ? "loading" : list.current.entries.map((entry) => entry.value.title).join()}</nav>
<button onclick={() => limit++}>More of {list.current.total}</button>
<a href={plan.current.url}>Plan</a>
<input aria-label="Name" bind:value={name} />
<p>{connection.current}, {pending.current} pending, with {peers.current.map((peer) => peer.state.name).join()}, {snapshot.current?.steps.length} steps</p>
{#if board}
  {#each board.steps as step (step.id)}
    <li onclick={() => (selected = step)}>{step.what}{step.done ? "!" : ""}</li>
  {/each}
  <output>{board.steps.filter((step) => step.done).length} done</output>
  <button onclick={() => (selected.done = true)}>Finish</button>
  <button onclick={() => (board.steps = board.steps.filter((step) => !step.done))}>Clear</button>
  <button onclick={() => board.steps.splice(board.steps.indexOf(selected), 1)}>Remove</button>
  <button disabled={!history.current.canUndo} onclick={() => history.current.undo()}>Undo</button>
{/if}
