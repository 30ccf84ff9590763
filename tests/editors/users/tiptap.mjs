// A user of Tiptap.
import { tiptap } from "../tiptap.mjs";
import { FOOTER, SENTENCES, someRange, someWords } from "./words.mjs";

const AT_CURSOR = {
  type: (chain, chance) => chain.insertContent({ type: "text", text: someWords(chance) }),
  split: (chain) => chain.splitBlock(),
  "line break": (chain) => chain.setHardBreak(),
  heading: (chain, chance) => chain.toggleHeading({ level: chance.from(1, 2) }),
  list: (chain, chance) => (chance.chance(0.5) ? chain.toggleBulletList() : chain.toggleOrderedList()),
  quote: (chain) => chain.toggleBlockquote(),
};
const ON_RANGE = {
  // A range across blocks joins them.
  delete: (chain) => chain.deleteSelection(),
  overtype: AT_CURSOR.type,
  bold: (chain) => chain.toggleBold(),
  mark: (chain, chance) => chain.toggleMark(chance.pick(["italic", "code"])),
  comment: (chain, chance) => chain.setMark("comment", { id: chance.from(1, 2) }),
  link: (chain, chance) => chain.toggleLink({ href: chance.pick(["https://example.org/a", "https://example.org/b"]) }),
};

export class TiptapUser {
  static query = "as=prosemirror&root=default";
  static hasMarkdown = true;

  constructor(doc) {
    this.editor = tiptap(doc);
  }

  begin() {
    const content = [...SENTENCES, FOOTER].map((text) => ({ type: "paragraph", content: [{ type: "text", text }] }));
    this.editor.commands.setContent({ type: "doc", content });
  }

  edit(chance) {
    const name = chance.pick(Object.keys(chance.chance(0.6) ? ON_RANGE : AT_CURSOR));
    const { doc } = this.editor.state;
    const beforeFooter = Array.from({ length: doc.content.size - doc.lastChild.nodeSize }, (_, position) => position);
    const positions = beforeFooter.filter((position) => doc.resolve(position).parent.isTextblock);
    if (positions.length === 0) return "nothing";
    const [from, to] = someRange(chance, 0, positions.length - 1).map((index) => positions[index]);
    this.editor.commands.setTextSelection({ from, to: name in AT_CURSOR ? from : to });
    (AT_CURSOR[name] ?? ON_RANGE[name])(this.editor.chain(), chance).run();
    return name;
  }

  typeInFooter(text) {
    const { state, view } = this.editor;
    view.dispatch(state.tr.insertText(text, state.doc.content.size - 1));
  }

  content() {
    return this.editor.getJSON();
  }

  /** The order of a text's marks means nothing. */
  static normalize({ content, marks, ...node }) {
    const sorted = marks?.map(({ type, attrs }) => JSON.stringify([type, Object.entries(attrs ?? {}).sort()])).sort();
    return { ...node, marks: sorted, content: content?.map(TiptapUser.normalize) };
  }

  destroy() {
    this.editor.destroy();
  }
}
