// Detects a fault of Yjs's undo, after which its own documents diverge.
import * as Y from 'yjs'

/**
 * Where something was undone more than once, both neighbours of what comes back may lead to one copy: Yjs then makes an
 * item whose right origin is at or left of its origin. Where others put it depends, in Yjs, on how their items are cut
 * (13.6.33; its replicas come to differ), so there is nothing to compare with.
 */
export function contradictsItself (doc, update) {
  return Y.decodeUpdate(update).structs.some(({ origin, rightOrigin }) => origin && rightOrigin && origin.client === rightOrigin.client &&
    rightOrigin.clock <= origin.clock && Y.getItem(doc.store, origin) === Y.getItem(doc.store, rightOrigin))
}
