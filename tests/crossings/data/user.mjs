// What one user does and checks in one cell.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { until } from "../../support/until.mjs";

const valueAt = (content, path) => path.reduce((value, step) => value?.[step], content);

export class User {
  /** The path from the card to the map that has the value. */
  within = [];
  #checkedLosses = [];

  /** Works in the record `id` of the cell's object. */
  constructor(program, cell, id = "card") {
    Object.assign(this, { program, cell, id });
  }

  /** The same user, working in the pasted card. */
  get inCopy() {
    return new User(this.program, this.cell, "copy");
  }

  /** The same user, working in the default that `addDefault` puts into the card. */
  get inDefault() {
    return Object.assign(new User(this.program, this.cell), { within: ["default"] });
  }

  async addDefault() {
    const value = { title: "Notes", hint: "Type here", work: this.cell.row.initial };
    await this.#send({ op: "assign", path: [...(await this.#path("card")), "default"], value });
  }

  content() {
    return this.#send({ op: "read" });
  }

  /** Returns the card's index or position. */
  async place() {
    const [, key] = await this.#path("card");
    return (await this.content()).cards[key].position ?? key;
  }

  async add(work) {
    await this.#send(await this.#addition(work));
  }

  /** Adds the work and removes the card, in a transaction that then throws. */
  async addAndThrow(work) {
    const removal = { value: null, ...this.cell.holder.remove };
    await this.#send({ op: "throw after", value: [await this.#addition(work), removal] });
  }

  /** The program makes this write right before it saves and is killed. */
  async addBeforeKill(work) {
    this.program.lastWrites.push(await this.#addition(work));
  }

  /** Makes an undo step outside the card. */
  note(value) {
    return this.#send({ op: "list add", path: ["log"], value });
  }

  /** `part` is "card", "value", or the key of a member beside the value. */
  async remove(part) {
    await this.#send(part === "card" ? this.cell.holder.remove : { op: "remove", path: await this.#path(part) });
  }

  move() {
    return this.#send(this.cell.holder.move);
  }

  /** The C++ and Python drivers always use a transaction. */
  moveInTransaction() {
    const { move } = this.cell.holder;
    return this.#send(this.program.language === "javascript" ? { ...move, op: `${move.op} in a transaction` } : move);
  }

  trash() {
    return this.#send(this.cell.holder.trash);
  }

  paste() {
    return this.#send(this.cell.holder.paste);
  }

  async undo(steps = 1) {
    for (let step = 0; step < steps; step++) await this.#send({ op: "undo" });
  }

  redo() {
    return this.#send({ op: "redo" });
  }

  /** Takes Ann's right to write the cards. */
  lock() {
    return this.cell.setting.lock(this.cell.url);
  }

  unlock() {
    return this.cell.setting.unlock(this.cell.url);
  }

  setSchema(schema, operations = []) {
    return this.#send({ op: "set schema", value: { schema, operations } });
  }

  flush() {
    return this.cell.setting.flush(this.program, this.cell.url);
  }

  resume() {
    return this.cell.setting.resume(this.program, this.cell.url);
  }

  /** Checks that the value shows one of these lists of works. A key that `initial` lacked may be missing again. */
  async sees(...alternatives) {
    const { read = "read", shows, initial } = this.cell.row;
    const value = await this.#send({ op: read, path: await this.#path("value") });
    const mayBeMissing = initial === undefined && alternatives.some((works) => works.length === 0);
    this.#expect("sees", value ?? null, ...alternatives.map(shows), ...(mayBeMissing ? [null] : []));
  }

  async seesValue(...alternatives) {
    this.#expect("sees", await this.#send({ op: "read", path: await this.#path("value") }), ...alternatives);
  }

  async seesNotes(...notes) {
    this.#expect("has the notes", (await this.content()).log, notes);
  }

  async lacks(part) {
    this.#expect(`has the ${part}`, valueAt(await this.content(), await this.#path(part)), undefined);
  }

  /** Checks that there is exactly one rejected edit, with this code and reason. */
  async hasReport(code) {
    // JavaScript lists a write into a rejected text or XML apart from its creation. C++ and Python join the two.
    const allowed = this.program.language === "javascript" ? [[code], [code, "409 depends_on_refused"]] : [[code]];
    this.#expect("has the reports", await this.#reports(), ...allowed);
  }

  /** Checks that there are rejected edits, all with this code and reason. */
  async hasReports(code) {
    this.#expect("has the reports", [...new Set(await this.#reports())], [code]);
  }

  async hasNoReport() {
    this.#expect("has the reports", await this.#reports(), []);
    this.#expect("has lost", await this.cell.setting.losses(this.program, this.cell.url), this.#checkedLosses);
  }

  /** Checks that `work` is listed as lost. A counter's share includes the user's `earlier` works. */
  hasLost(work, earlier = []) {
    const { add, shows, lost } = this.cell.row;
    const word = lost?.(work) ?? /work\d/.exec(JSON.stringify(add(work)))?.[0];
    return this.hasLostJson(word ?? `:${JSON.stringify(shows([...earlier, work]))}`);
  }

  /** Checks that the user's peer lists a lost value whose JSON contains `text`, and has warned once. */
  async hasLostJson(text) {
    const { setting, url } = this.cell;
    this.#checkedLosses = await setting.losses(this.program, url);
    const listed = JSON.stringify(this.#checkedLosses.filter(({ path }) => path.startsWith("/cards/")).map(({ value }) => value));
    assert.ok(listed.includes(text), `${this.program.name} has lost ${listed}, expected ${text}`);
    const isWarning = (line) => line.includes(`${url}: edits at "/cards/`);
    await until(async () => (await setting.peerLog(this.program, url)).filter(isWarning).length === 1, "one warning of the loss");
  }

  /** Checks that exactly one warning names the object and matches `pattern`. */
  async wasWarned(pattern) {
    const warnings = (await this.#send({ op: "warnings" })).filter((line) => line.includes(this.cell.url) && pattern.test(line));
    this.#expect(`counts warnings with ${pattern}:`, warnings.length, 1);
  }

  #expect(verb, actual, ...allowed) {
    if (allowed.some((one) => isDeepStrictEqual(actual, one))) return;
    assert.fail(`${this.program.name} ${verb} ${JSON.stringify(actual)}, expected ${allowed.map((one) => JSON.stringify(one) ?? "none").join(" or ")}`);
  }

  #reports() {
    return this.cell.setting.reports(this.program, this.cell.url);
  }

  async #addition(work) {
    const [op, value] = this.cell.row.add(work);
    return { op, url: this.cell.url, path: await this.#path("value"), value };
  }

  async #path(part) {
    const { cards } = await this.content();
    const card = this.cell.holder.path(this.id, cards);
    if (part === "card") return card;
    assert.ok(valueAt({ cards }, card), `${this.program.name} has lost the ${this.id}`);
    return [...card, ...this.within, part === "value" ? "work" : part];
  }

  #send({ op, ...parameters }) {
    return this.program.call(op, { url: this.cell.url, ...parameters });
  }
}
