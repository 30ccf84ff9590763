// node bench/js_storage.mjs PATH-OF-SYNCLINE [ROUNDS]: @syncline/client with IndexedDB in Chromium, on an object of
// 50,000 records. Prints, as Markdown, how long edits block the page and how long opening takes beside Y.applyUpdate.
import process from 'node:process'
import { startBrowser } from '../tests/e2e/client_page.mjs'
import { withHub } from './local_hub.mjs'

const [command, rounds = 5] = process.argv.slice(2)
const RECORDS = 50_000
const EDITS = 2000
const FRAME_MS = 1000 / 60

/** Runs in the page. Creates the object and leaves it in the storage. */
async function create ({ url, records }) {
  const { Syncer, indexedDbStorage } = globalThis.syncline
  const syncer = new Syncer({ url, identity: 'hyperty://bench/a', storage: indexedDbStorage(), timeout: Infinity })
  const object = await syncer.create('records', { records: Array.from({ length: records }, (_, id) => ({ id, title: `Record ${id}`, done: false })) })
  await object.flush()
  await syncer.close()
}

/** Runs in the page. Marks each edit in the trace, and waits for the hub and the storage after it. */
async function edit ({ url, edits }) {
  const { Syncer, indexedDbStorage } = globalThis.syncline
  const syncer = new Syncer({ url, identity: 'hyperty://bench/a', storage: indexedDbStorage() })
  const object = await syncer.subscribe('records')
  const { records } = object.value
  await object.flush()
  await new Promise(resolve => setTimeout(resolve, 1000))
  // The garbage of opening is not an edit's cost.
  await globalThis.startTrace()
  for (let count = 0; count < edits; ++count) {
    await new Promise(resolve => setTimeout(resolve))
    console.timeStamp('edit')
    records[count * 7919 % records.length].title = `Edit ${count}`
    await object.flush()
    await syncer.save()
  }
}

/** The longest task of the page's thread during each edit, from Chromium's trace. A probe in the page would make garbage itself. */
function longestTasks (events) {
  const starts = events.filter(({ name, args }) => name === 'TimeStamp' && args.data.message === 'edit').sort((a, b) => a.ts - b.ts)
  if (starts.length !== EDITS) throw new Error('the trace lacks edits')
  const longest = starts.map(() => 0)
  for (const { name, pid, tid, ts, dur = 0 } of events) {
    if (name !== 'RunTask' || pid !== starts[0].pid || tid !== starts[0].tid) continue
    const index = starts.findLastIndex(start => start.ts <= ts + dur)
    if (index >= 0) longest[index] = Math.max(longest[index], dur / 1000)
  }
  return longest
}

/** Runs in the page. Opens the stored object without a hub, and keeps its state for `apply`. */
async function open ({ url }) {
  const { syncline: { Syncer, indexedDbStorage }, Y } = globalThis
  const start = performance.now()
  const syncer = new Syncer({ url, identity: 'hyperty://bench/a', storage: indexedDbStorage(), WebSocket: class { close () {} } })
  const object = await syncer.subscribe('records')
  const opened = performance.now()
  const { length } = object.value.records
  const viewed = performance.now()
  await (await caches.open('bench')).put('/state', new Response(Y.encodeStateAsUpdate(object.doc)))
  return { open: opened - start, view: viewed - opened, length }
}

/** Runs in the page. */
async function apply () {
  const { Y } = globalThis
  const state = new Uint8Array(await (await caches.match('/state')).arrayBuffer())
  const start = performance.now()
  Y.applyUpdate(new Y.Doc(), state)
  return performance.now() - start
}

const median = all => [...all].sort((a, b) => a - b)[all.length >> 1]
const ms = time => `${time.toFixed(1)} ms`

await withHub(command, async address => {
  const browser = await startBrowser()
  const given = { url: `ws://${address}`, records: RECORDS, edits: EDITS }
  // Each job has a page of its own, as after a load.
  const run = async job => {
    const page = await browser.tab()
    return page.evaluate(job, given).finally(() => page.close())
  }
  const traceEdits = async () => {
    const page = await browser.tab()
    const chromium = page.context().browser()
    await page.exposeFunction('startTrace', async () => {
      await page.requestGC()
      await chromium.startTracing(page, { categories: ['devtools.timeline', 'disabled-by-default-devtools.timeline'] })
    })
    await page.evaluate(edit, given)
    const { traceEvents } = JSON.parse(await chromium.stopTracing())
    await page.close()
    return longestTasks(traceEvents)
  }
  try {
    await run(create)
    const blocks = await traceEdits()
    const [opens, applies] = [[], []]
    for (let round = 0; round < rounds; ++round) {
      opens.push(await run(open))
      applies.push(await run(apply))
    }
    if (opens.some(({ length }) => length !== RECORDS)) throw new Error('records are missing')
    const [opening, limit] = [median(opens.map(({ open }) => open)), 3 * median(blocks) + FRAME_MS]
    console.log(`| ${RECORDS} records in IndexedDB | Time | Limit |\n|---|--:|--:|`)
    console.log(`| median of ${EDITS} edits | ${ms(median(blocks))} | |`)
    console.log(`| slowest edit; ${blocks.filter(time => time > limit).length} above the limit | ${ms(Math.max(...blocks))} | ${ms(limit)} |`)
    console.log(`| Y.applyUpdate | ${ms(median(applies))} | |`)
    console.log(`| opening, ${(opening / median(applies)).toFixed(2)} times that | ${ms(opening)} | ${ms(1.5 * median(applies))} |`)
    console.log(`| first read of \`value\` | ${ms(median(opens.map(({ view }) => view)))} | |`)
  } finally {
    await browser.stop()
  }
})
