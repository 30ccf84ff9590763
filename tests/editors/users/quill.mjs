// A user of Quill.
import { QuillEditor } from "../quill.mjs";
import { FOOTER, SENTENCES, someRange, someWords } from "./words.mjs";

const EDITS = {
  type: (quill, at, _, chance) => quill.insertText(at, someWords(chance), "user"),
  split: (quill, at) => quill.insertText(at, "\n", "user"),
  // A range across lines joins them.
  delete: (quill, at, length) => quill.deleteText(at, length, "user"),
  bold: (quill, at, length, chance) => quill.formatText(at, length, "bold", chance.chance(0.7), "user"),
  color: (quill, at, length, chance) => quill.formatText(at, length, "color", chance.pick(["red", "blue", false]), "user"),
  link: (quill, at, length, chance) => quill.formatText(at, length, "link", chance.pick(["https://example.org/a", false]), "user"),
  heading: (quill, at, _, chance) => quill.formatLine(at, 0, "header", chance.pick([1, 2, false]), "user"),
  list: (quill, at, _, chance) => quill.formatLine(at, 0, "list", chance.pick(["bullet", "ordered", false]), "user"),
  image: (quill, at) => quill.insertEmbed(at, "image", "https://example.org/a.png", "user"),
};

export class QuillUser extends QuillEditor {
  static query = "as=delta&root=quill";
  static hasMarkdown = true;

  begin() {
    this.binding.type.insert(0, [...SENTENCES, FOOTER, ""].join("\n"));
  }

  edit(chance) {
    const name = chance.pick(Object.keys(EDITS));
    const [from, to] = someRange(chance, 0, this.binding.type.length - `\n${FOOTER}\n`.length);
    EDITS[name](this.quill, from, to - from, chance);
    return name;
  }

  typeInFooter(text) {
    this.quill.insertText(this.binding.type.length - 1, text, "user");
  }
}
