// Items that no editor makes, beside yjs: their origins are any two units of a list, the left one first. Whoever writes such
// updates by hand must not make Syncline's documents differ from those of Yjs.
import * as encoding from 'lib0/encoding'
import * as Y from 'yjs'
import { base64, expectEqual, runSeeds } from './support.mjs'

const root = 'r'
const key = 'k'

/** The ids of a list's units in order, deleted ones too: of the text, or of the values that a key had. */
function unitsOf (doc, keyed) {
  const type = doc.get(root)
  const ids = []
  let item = keyed ? type._map.get(key) ?? null : type._start
  while (keyed && item?.left) item = item.left
  for (; item; item = item.right) {
    for (let i = 0; i < item.length; ++i) ids.push([item.id.client, item.id.clock + i])
  }
  return ids
}

/** An update with one item of one or a few units. */
function crafted (client, clock, origin, right, content, keyed) {
  const out = encoding.createEncoder()
  for (const number of [1, 1, client, clock]) encoding.writeVarUint(out, number)
  const string = typeof content === 'string'
  encoding.writeUint8(out, (string ? 4 : 8) | (origin ? 0x80 : 0) | (right ? 0x40 : 0) | (keyed ? 0x20 : 0))
  for (const id of [origin, right]) if (id) id.forEach(number => encoding.writeVarUint(out, number))
  if (!origin && !right) {
    encoding.writeVarUint(out, 1)
    encoding.writeVarString(out, root)
    if (keyed) encoding.writeVarString(out, key)
  }
  if (string) encoding.writeVarString(out, content)
  else {
    encoding.writeVarUint(out, content.length)
    for (const value of content) encoding.writeAny(out, value)
  }
  encoding.writeVarUint(out, 0)
  return encoding.toUint8Array(out)
}

await runSeeds('yjs_crafted', async (engine, chance, steps) => {
  const keyed = chance.chance(0.3)
  const doc = new Y.Doc({ gc: false })
  doc.clientID = 1
  await engine.call({ op: 'doc.new', doc: 'crafted', client: 1, gc: false })
  const clocks = new Map(Array.from({ length: chance.from(2, 6) }, (_, i) => [100 + i, 0]))
  // Not all at once: what depends on each other is in the order in which it was made.
  for (let step = Math.min(steps, 80); step > 0; --step) {
    const units = unitsOf(doc, keyed)
    const client = chance.pick([...clocks.keys()])
    const left = chance.from(-1, units.length - 1)
    const right = chance.from(left + 1, units.length)
    const size = keyed ? 1 : chance.from(1, 3) // a key's values are one unit each; docs/reference/yjs-compatibility.md
    const content = keyed ? [step] : 'abcdefgh'.slice(step % 5, step % 5 + size)
    const update = crafted(client, clocks.get(client), units[left], units[right], content, keyed)
    clocks.set(client, clocks.get(client) + size)
    Y.applyUpdate(doc, update)
    await engine.call({ op: 'doc.apply', doc: 'crafted', update: base64(update) })
    const { update: state } = await engine.call({ op: 'doc.encode', doc: 'crafted' })
    expectEqual('the state', state, base64(Y.encodeStateAsUpdate(doc)))
  }
  // The state says where items were put only to those who put them there as well.
  const copy = new Y.Doc({ gc: false })
  Y.applyUpdate(copy, Y.encodeStateAsUpdate(doc))
  await engine.call({ op: 'doc.new', doc: 'copy', client: 2, gc: false })
  await engine.call({ op: 'doc.apply', doc: 'copy', update: base64(Y.encodeStateAsUpdate(doc)) })
  for (const [name, theirs] of [['crafted', doc], ['copy', copy]]) {
    const type = keyed ? 'map' : 'text'
    const { values } = await engine.call({ op: 'doc.json', doc: name, targets: [{ root, type }] })
    expectEqual(name, JSON.stringify(values), JSON.stringify([keyed ? theirs.getMap(root).toJSON() : theirs.getText(root).toJSON()]))
  }
})
