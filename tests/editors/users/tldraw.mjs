// A user of a whiteboard that stores its shapes as tldraw does: plain {key, val} records in a Y.Array.
import { YKeyValue } from "y-utility/y-keyvalue";
import { FOOTER, someWords } from "./words.mjs";

const shape = (id, text) => ({ id, typeName: "shape", x: 0, y: 0, props: { text, points: [{ x: 0, y: 0 }] } });

/** No edit brings a shape back to an earlier value, so the unchanged records keep their order. */
const EDITS = {
  draw: (store, _, chance) => {
    const id = `shape:${chance.bits()}`;
    store.set(id, shape(id, ""));
  },
  drag: (store, old, chance) => store.set(old.id, { ...old, x: old.x + chance.from(1, 3), y: chance.below(3) }),
  label: (store, old, chance) => store.set(old.id, { ...old, props: { ...old.props, text: old.props.text + someWords(chance) } }),
  extend: (store, old) => store.set(old.id, { ...old, props: { ...old.props, points: [...old.props.points, { x: 1, y: 1 }] } }),
  erase: (store, old) => store.delete(old.id),
};

export class TldrawUser {
  static query = "root=shapes:array";

  constructor(doc) {
    this.root = doc.getArray("shapes");
    this.store = new YKeyValue(this.root);
  }

  begin() {
    for (const id of ["shape:a", "shape:b", "shape:c"]) this.store.set(id, shape(id, ""));
    this.store.set("footer", shape("footer", FOOTER));
  }

  edit(chance) {
    const old = chance.pick(Object.values(this.content()).filter(({ id }) => id !== "footer"));
    const name = old ? chance.pick(Object.keys(EDITS)) : "draw";
    EDITS[name](this.store, old, chance);
    return name;
  }

  typeInFooter(text) {
    this.store.set("footer", shape("footer", FOOTER + text));
  }

  content() {
    return Object.fromEntries([...this.store.map.keys()].sort().map((key) => [key, this.store.get(key)]));
  }

  /** The order of the records means nothing. */
  static normalize(records) {
    const keyOf = (record) => String(record.key);
    return [...records].sort((a, b) => keyOf(a).localeCompare(keyOf(b)));
  }
}
