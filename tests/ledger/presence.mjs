// The feature "presence": each client shows `{ name, round }`, and must see the others' at the end.
import { Fault } from "./model.mjs";

/**
 * Reads the other clients' states from an awareness. A client drops a state that is not renewed for
 * 30 s. That happens here without a fault, because frames are held and programs renew on real time.
 */
export class AwarenessWatcher {
  #awareness;
  /** By client ID. */
  #names = new Map();
  #timedOut = new Set();

  constructor(awareness) {
    this.watch(awareness);
  }

  /** Continues with the awareness that has replaced the last one. */
  watch(awareness) {
    this.#awareness = awareness;
    const note = ({ removed = [] }, origin) => {
      if (origin === "timeout") for (const id of removed) this.#timedOut.add(this.#names.get(id));
      for (const [id, { name }] of awareness.getStates()) {
        this.#names.set(id, name);
        this.#timedOut.delete(name);
      }
    };
    awareness.on("change", note);
    note({});
  }

  read() {
    const others = [...this.#awareness.getStates()].filter(([id]) => id !== this.#awareness.clientID);
    return { states: others.map(([, state]) => state), timedOut: [...this.#timedOut] };
  }
}

/** `seen` has each client's `{ states, timedOut }` by name. It must have each other's state of this `round` once, and no more. */
export function auditPresence(seen, round) {
  for (const [name, { states, timedOut = [] }] of seen) {
    const shown = states.filter((state) => state.name).map((state) => `${state.name} ${state.round}`).sort();
    const isExpected = (other) => other !== name && (round > 1 || !timedOut.includes(other));
    const expected = [...seen.keys()].filter(isExpected).map((other) => `${other} ${round}`).sort();
    if (String(shown) !== String(expected)) throw new Fault("wrong presence", `${name} sees [${shown.join(", ")}], not [${expected.join(", ")}]`);
  }
}
