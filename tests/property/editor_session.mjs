// A session in which people edit one document, some with an editor on a Yjs document, somebody else with `syncline
// engine`, all of them with undo. Updates go round in any order, late or twice; now and then everybody syncs, and then
// all must agree: what the editors show, Yjs's JSON, Syncline's JSON and deltas, state vectors, and states once they
// are written again. A second document of Syncline does not edit and tidies nothing up, as in a hub.
import { clock, giveWallClockBack } from './virtual_clock.mjs'
import * as Y from 'yjs'
import { base64, bytes, canonical, expectEqual, placesOf, rootOf, runSeeds } from './support.mjs'

giveWallClockBack()

/** A fresh Yjs document with a state. */
function read (update, roots = {}) {
  const doc = new Y.Doc()
  for (const [name, kind] of Object.entries(roots)) rootOf(doc, name, kind)
  Y.applyUpdate(doc, bytes(update))
  return doc
}
/**
 * A state as Yjs writes it again. Undo managers keep what they may need, so the bytes of those who have one differ.
 * Yjs does not always merge a run of tombstones, so that is done here.
 */
function writtenAgain (update) {
  const { structs, ds } = Y.decodeUpdate(Y.encodeStateAsUpdate(read(update)))
  const isTombstone = struct => struct?.content instanceof Y.ContentDeleted
  const runs = []
  for (const struct of structs) {
    const last = runs.at(-1)
    const continues = isTombstone(last) && isTombstone(struct) && struct.id.client === last.id.client &&
      Y.compareIDs(struct.origin, last.lastId) && Y.compareIDs(struct.rightOrigin, last.rightOrigin)
    if (continues) last.content = new Y.ContentDeleted(last.length += struct.length)
    else runs.push(struct)
  }
  const encoder = new Y.UpdateEncoderV1()
  for (const struct of runs) {
    encoder.writeLeftID(struct.id)
    struct.write(encoder, 0)
  }
  return base64(encoder.toUint8Array()) + JSON.stringify([...ds.clients])
}

/**
 * Yjs gives up halfway where the copy of something that undo looks for was collected, and an editor shows no more what the document holds where
 * that lacks what the editor takes for granted (`Editor.lost`), or where its binding errs: nothing can be compared from there on.
 */
class GivenUp extends Error {}

class EditorUser {
  constructor (Editor, client) {
    this.Editor = Editor
    this.doc = new Y.Doc()
    this.doc.clientID = client
    this.made = []
    for (const [name, kind] of Object.entries(Editor.roots)) rootOf(this.doc, name, kind)
    // Also what the binding writes, and Yjs, when others' changes come.
    this.doc.on('update', (update, origin, doc, transaction) => { if (transaction.local) this.made.push(base64(update)) })
  }

  async start () {}
  /** From here on the editor shows the document. */
  open () { this.editor = new this.Editor(this.doc) }

  async edit (chance, style) {
    try {
      this.editor.edit(chance, style)
    } catch (error) {
      throw /redoItem/.test(error.stack) ? new GivenUp() : error
    }
    this.look()
  }

  async apply (update) {
    Y.applyUpdate(this.doc, bytes(update), 'network')
    this.look()
  }

  look () { if (this.editor && this.Editor.lost?.(this.doc)) throw new GivenUp() }

  async encode (since) { return base64(Y.encodeStateAsUpdate(this.doc, since && bytes(since))) }
  async vector () { return base64(Y.encodeStateVector(this.doc)) }

  destroy () {
    this.editor?.destroy()
    this.doc.destroy()
  }
}

class SynclineUser {
  constructor (Editor, client, engine, name, cleanup) {
    Object.assign(this, { Editor, client, engine, name, cleanup })
    this.made = []
  }

  start () { return this.engine.call({ op: 'doc.new', doc: this.name, client: this.client, cleanup: this.cleanup }) }

  /** From here on it can take back what it does; a hub does nothing. */
  async open () {
    if (!this.cleanup) return
    const scope = Object.entries(this.Editor.roots).map(([root, type]) => ({ root, type }))
    await this.engine.call({ op: 'undo.new', undo: this.name, doc: this.name, scope, capture_timeout: 0 })
  }

  async edit (chance, style) {
    if (chance.chance(0.15)) return this.take(await this.engine.call({ op: chance.pick(['undo.undo', 'undo.redo']), undo: this.name }))
    await this.transact(this.Editor.operation(chance, read(await this.encode(), this.Editor.roots), style))
  }

  /** What it made is for the others. */
  take ({ update, more = [] }) {
    if (update !== undefined) this.made.push(update)
    this.made.push(...more.map(({ update }) => update))
  }

  async transact (op) { this.take(await this.engine.call({ op: 'doc.transact', doc: this.name, ops: [op] })) }

  async apply (update) {
    // Format 2 now and then.
    const second = update.length % 3 === 0
    const sent = second ? base64(Y.convertUpdateFormatV1ToV2(bytes(update))) : update
    const { client, more } = await this.engine.call({ op: 'doc.apply', doc: this.name, update: sent, format: second ? 2 : 1, origin: 'network' })
    expectEqual('a new client id', client, undefined)
    this.take({ more })
  }

  async encode (since) { return (await this.engine.call({ op: 'doc.encode', doc: this.name, ...(since && { since }) })).update }
  async vector () { return (await this.engine.call({ op: 'doc.state_vector', doc: this.name })).state_vector }
  destroy () {}
}

/** All with all, until nobody has anything to add: bindings and Yjs tidy up after what comes. */
async function sync (users) {
  for (let round = 0; round < 2 || users.some(({ made }) => made.length > 0); ++round) {
    expectEqual('rounds of syncing that bring changes', round < 12, true)
    for (const user of users) user.made.length = 0
    for (const to of users) for (const from of users) if (to !== from) await to.apply(await from.encode(await to.vector()))
  }
}

async function checkAgreement (Editor, users) {
  const ours = users.find(user => user instanceof SynclineUser)
  const targets = Object.entries(Editor.roots).map(([root, type]) => ({ root, type }))
  const ask = (op, fields) => ours.engine.call({ op, doc: ours.name, ...fields })
  const vector = await ours.vector()
  const state = await ours.encode()
  const written = writtenAgain(state)
  const { values } = await ask('doc.json', { targets })
  const { structs, deletes } = await ask('doc.pending')
  expectEqual('whether anything waits', structs || deletes, false)
  const seen = read(state, Editor.roots)
  for (const user of users) {
    if (user === ours) continue
    expectEqual('the state vector', vector, await user.vector())
    expectEqual('the state, written again', written, writtenAgain(await user.encode()))
    if (!(user instanceof EditorUser)) continue
    expectEqual('the JSON', canonical(values), canonical(targets.map(({ root, type }) => rootOf(user.doc, root, type))))
    for (const { kind, target, type } of placesOf(user.doc, Editor.roots)) {
      if (kind !== 'text' && kind !== 'xml-text') continue
      expectEqual(`the delta of ${JSON.stringify(target)}`, canonical((await ask('doc.delta', { target })).delta), canonical(type.toDelta()))
    }
    const held = canonical(Editor.contentOf(seen))
    if (canonical(user.editor.content()) === held) continue
    // Its document is that of all others. A binding may have shown a change at the wrong place (y-prosemirror does, seed 850): one that is opened now tells.
    const fresh = new Editor(read(state, Editor.roots))
    expectEqual('the content (first what Syncline holds, then what an editor opened on it shows)', held, canonical(fresh.content()))
    fresh.destroy()
    misshown += 1
    throw new GivenUp()
  }
}
let misshown = 0
process.on('exit', () => { if (misshown > 0) console.log(`${misshown} sessions given up: the editor showed something else than its own Yjs document`) })

/** The property test of one editor. */
export const runSessions = (name, Editor) => runSeeds(name, async (engine, chance, steps) => {
  const taken = new Set()
  const style = Editor.style(chance)
  const users = [
    new SynclineUser(Editor, chance.client(taken), engine, 'engine', true),
    ...Array.from({ length: chance.from(1, 2) }, () => new EditorUser(Editor, chance.client(taken))),
    new SynclineUser(Editor, chance.client(taken), engine, 'hub', false)
  ]
  try {
    for (const user of users) await user.start()
    for (const op of Editor.beginning) await users[0].transact(op)
    await sync(users)
    for (const user of users) await user.open()
    const editing = users.slice(0, -1)
    const queues = users.map(() => [])
    const send = from => {
      for (const update of users[from].made.splice(0)) {
        queues.forEach((queue, i) => {
          if (i === from || chance.chance(0.05)) return
          queue.push(update)
          if (chance.chance(0.05)) queue.push(update)
        })
      }
    }
    for (let step = 0; step < steps; ++step) {
      const at = chance.below(users.length)
      if (at < editing.length && (queues[at].length === 0 || chance.chance(0.5))) {
        await users[at].edit(chance, style)
      } else if (queues[at].length > 0) {
        await users[at].apply(queues[at].splice(chance.chance(0.7) ? 0 : chance.below(queues[at].length), 1)[0])
      }
      send(at)
      // Undo managers take what is less than half a second apart as one.
      if (chance.chance(0.3)) clock.ms += chance.pick([1, 100, 600])
      if (chance.chance(0.15)) {
        await sync(users)
        for (const queue of queues) queue.length = 0
        await checkAgreement(Editor, users)
      }
    }
    await sync(users)
    await checkAgreement(Editor, users)
  } catch (error) {
    if (!(error instanceof GivenUp)) throw error
  } finally {
    for (const user of users) user.destroy()
  }
}, 15)
