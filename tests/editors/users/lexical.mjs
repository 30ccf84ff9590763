// A user of Lexical.
import { $toggleLink } from "@lexical/link";
import { $insertList, $removeList } from "@lexical/list";
import { $createHeadingNode } from "@lexical/rich-text";
import { $createParagraphNode, $createRangeSelection, $createTextNode, $getRoot, $setSelection } from "lexical";
import { lexical } from "../lexical.mjs";
import { FOOTER, SENTENCES, someRange, someWords } from "./words.mjs";

/** Selects a range, or its start, in the text before the footer. Returns null if there is no text. */
function $select(chance, { collapsed }) {
  const nodes = $getRoot().getAllTextNodes().slice(0, -1);
  const points = nodes.flatMap((node) => Array.from({ length: node.getTextContentSize() + 1 }, (_, offset) => [node.getKey(), offset, "text"]));
  if (points.length === 0) return null;
  const [from, to] = someRange(chance, 0, points.length - 1);
  const selection = $createRangeSelection();
  selection.anchor.set(...points[from]);
  selection.focus.set(...points[collapsed ? from : to]);
  $setSelection(selection);
  return selection;
}

function $setBlock(selection, block) {
  const old = selection.anchor.getNode().getTopLevelElement();
  if (old.getType() !== "list") old.replace(block, true);
}

const AT_CURSOR = {
  type: (selection, chance) => selection.insertText(someWords(chance)),
  split: (selection) => selection.insertParagraph(),
  "line break": (selection) => selection.insertLineBreak(),
  heading: (selection, chance) => $setBlock(selection, $createHeadingNode(chance.pick(["h1", "h2"]))),
  paragraph: (selection) => $setBlock(selection, $createParagraphNode()),
  list: (_, chance) => $insertList(chance.pick(["bullet", "number"])),
  "end list": () => $removeList(),
};
const ON_RANGE = {
  // A range across blocks joins them.
  delete: (selection) => selection.removeText(),
  overtype: (selection, chance) => selection.insertText(someWords(chance)),
  bold: (selection) => selection.formatText("bold"),
  mark: (selection, chance) => selection.formatText(chance.pick(["italic", "code"])),
  link: (_, chance) => $toggleLink(chance.pick(["https://example.org/a", "https://example.org/b", null])),
};

export class LexicalUser {
  static query = "as=delta&root=root";

  constructor(doc, provider) {
    this.editor = lexical(doc, provider);
  }

  #update(change) {
    this.editor.update(() => {
      change();
      $setSelection(null);
    }, { discrete: true });
  }

  begin() {
    this.#update(() => $getRoot().append(...[...SENTENCES, FOOTER].map((text) => $createParagraphNode().append($createTextNode(text)))));
  }

  edit(chance) {
    const name = chance.pick(Object.keys(chance.chance(0.6) ? ON_RANGE : AT_CURSOR));
    this.#update(() => {
      const selection = $select(chance, { collapsed: name in AT_CURSOR });
      if (selection) (AT_CURSOR[name] ?? ON_RANGE[name])(selection, chance);
    });
    return name;
  }

  typeInFooter(text) {
    this.#update(() => $getRoot().getAllTextNodes().at(-1).spliceText(FOOTER.length, 0, text));
  }

  content() {
    return this.editor.read(() => this.editor.getEditorState().toJSON());
  }
}
