// A user of a notebook that is stored as Jupyter's is: a Y.Array of Y.Maps, each with an id, a Y.Text
// of source, a Y.Map of plain metadata, and a Y.Array of outputs.
import * as Y from "yjs";
import { FOOTER, SENTENCES, someRange, someWords } from "./words.mjs";

const output = (text) => ({ output_type: "display_data", data: { "text/plain": [text] }, metadata: {} });
const METADATA = { tags: ["slow"], jupyter: { source_hidden: true }, trusted: true };

function cell({ id, source, metadata = {}, outputs = [] }) {
  const members = { id, cell_type: "code", execution_count: null, source: new Y.Text(source) };
  return new Y.Map(Object.entries({ ...members, metadata: new Y.Map(Object.entries(metadata)), outputs: Y.Array.from(outputs) }));
}

const EDITS = {
  add: (cells, index, chance) => cells.insert(index, [cell({ id: `cell-${chance.bits()}`, source: "" })]),
  remove: (cells, index) => cells.delete(index),
  move(cells, index, chance) {
    const copy = cell(cells.get(index).toJSON());
    cells.delete(index);
    cells.insert(chance.below(cells.length), [copy]);
  },
  type(cells, index, chance) {
    const source = cells.get(index).get("source");
    const [from, to] = someRange(chance, 0, source.length);
    source.delete(from, chance.pick([0, to - from]));
    source.insert(from, someWords(chance));
  },
  run(cells, index, chance) {
    const outputs = cells.get(index).get("outputs");
    outputs.delete(0, outputs.length);
    outputs.push(Array.from({ length: chance.below(3) }, () => output(someWords(chance))));
    cells.get(index).set("execution_count", chance.from(1, 9));
  },
  "set metadata"(cells, index, chance) {
    const metadata = cells.get(index).get("metadata");
    const [name, value] = chance.pick([...Object.entries(METADATA), ["tags", [someWords(chance)]]]);
    if (chance.chance(0.3)) metadata.delete(name);
    else metadata.set(name, value);
  },
};

export class JupyterUser {
  static query = "root=cells:array";

  constructor(doc) {
    this.root = doc.getArray("cells");
  }

  begin() {
    this.root.push([...SENTENCES, FOOTER].map((source, i) => cell({ id: `cell-${i}`, source, metadata: METADATA, outputs: [output("done")] })));
  }

  edit(chance) {
    const name = this.root.length > 1 ? chance.pick(Object.keys(EDITS)) : "add";
    this.root.doc.transact(() => EDITS[name](this.root, chance.below(this.root.length - 1), chance));
    return name;
  }

  typeInFooter(text) {
    this.root.get(this.root.length - 1).get("source").insert(FOOTER.length, text);
  }

  content() {
    return this.root.toJSON();
  }
}
