// node --expose-gc bench/assign.mjs PATH-OF-SYNCLINE [ROUNDS]: the cost of assigning a list in which one record has
// changed, at two sizes. Prints Markdown. A cell is the median CPU time of several rounds. The hub runs in another process.
import { execFileSync } from 'node:child_process'
import { dirname, resolve } from 'node:path'
import process from 'node:process'
import { Syncer } from '@syncline/client'
import { WebSocket } from 'ws'
import { withHub } from './local_hub.mjs'

const [command, rounds = 7] = process.argv.slice(2)
const SIZES = [10_000, 100_000]

const keyed = n => ({ id: n, title: `card ${n}`, cost: 0 })
const unkeyed = n => ({ title: `card ${n}`, cost: 0 })
const views = list => [...list]
const copies = list => list.map(record => ({ ...record }))

const jobs = [
  { title: 'JavaScript, views', record: keyed, read: views },
  { title: 'JavaScript, plain copies with an id', record: keyed, read: copies },
  { title: 'JavaScript, plain copies without an id', record: unkeyed, read: copies }
]

/** Milliseconds for one assignment, until the hub has acknowledged it. */
async function measure (object, read, cost) {
  const list = read(object.value.list)
  const index = list.length >> 1
  list[index] = { ...list[index], cost }
  const stored = object.data.get('list').get(index)
  globalThis.gc?.() // the garbage of the preparation is no part of the job
  const start = process.cpuUsage()
  object.value.list = list
  await object.flush()
  const { user, system } = process.cpuUsage(start)
  if (stored.get('cost') !== cost) throw new Error('the record was not changed in place')
  return (user + system) / 1000
}

/** The median time at each size. */
async function timesOf (syncer, { record, read }) {
  const medians = []
  for (const length of SIZES) {
    const object = await syncer.create(`comm://bench/${length}`, { list: Array.from({ length }, (_, n) => record(n)) }, { durable: false })
    const times = []
    // The first round warms the code up.
    for (let round = 0; round <= rounds; ++round) times.push(await measure(object, read, round + 1))
    medians.push(times.slice(1).sort((a, b) => a - b)[rounds >> 1])
    await syncer.delete(object.url)
  }
  return medians
}

/** Builds the C++ side against the library beside `command`, and returns its path. */
function buildCpp () {
  const out = resolve('build/bench/assign')
  const cmake = (...args) => execFileSync('cmake', args, { stdio: ['ignore', 'pipe', 'inherit'] })
  cmake('--install', dirname(command), '--component', 'library', '--prefix', `${out}/prefix`)
  cmake('-S', 'bench/assign', '-B', out, '-G', 'Ninja', '-DCMAKE_BUILD_TYPE=Release', `-DCMAKE_PREFIX_PATH=${out}/prefix`)
  cmake('--build', out)
  return `${out}/assign`
}

function row (title, [small, large]) {
  return `| ${title} | ${small.toFixed(1)} ms | ${large.toFixed(1)} ms | ${(large / small).toFixed(1)}× |`
}

const cpp = buildCpp()
await withHub(command, async address => {
  const syncer = new Syncer({ url: `ws://${address}`, identity: 'hyperty://bench/writer', WebSocket })
  console.log(`| assigning a list with one change | ${SIZES.map(size => `${size.toLocaleString('en')} records`).join(' | ')} | ratio |\n|---|---|---|---|`)
  for (const job of jobs) console.log(row(job.title, await timesOf(syncer, job)))
  await syncer.close()
  const figures = JSON.parse(execFileSync(cpp, [`ws://${address}`, rounds, ...SIZES].map(String), { encoding: 'utf8' }))
  for (const [title, times] of Object.entries(figures)) console.log(row(title, times))
  console.log(`\nMedian CPU time of ${rounds} rounds.`)
})
