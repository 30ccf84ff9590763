// The feature "hidden paths": the owner keeps secrets in the object, among the members that the writers edit.
//
// The secrets in the board are always hidden. Those in the root "vault" are hidden or shown as the rules change,
// so that the writers' copies are rebuilt. No secret may reach a writer that could never read it, and none may be lost.
import { isDeepStrictEqual } from "node:util";
import { Fault } from "./model.mjs";

const HIDDEN = ["/secret", "/point/secret", "/cards/*/secret"];

/** Returns the board as the writers get it. */
export const withoutSecrets = (text) => JSON.parse(text, (key, value) => (key === "secret" ? undefined : value));

export class Secrets {
  /** The tokens that no writer may receive. */
  #forbidden = new Set();
  #written = { board: [], vault: [] };
  #isVaultShown = false;
  #count = 0;
  leak = null;

  constructor(hub) {
    this.hub = hub;
  }

  async start() {
    await this.showVault(false);
    for (const place of ["board", "point", "card", "vault"]) await this.write(place);
  }

  async showVault(isShown) {
    if (isShown) for (const token of this.#written.vault) this.#forbidden.delete(token);
    const rules = [
      { effect: "allow", actions: ["read", "subscribe", "write", "delete", "administer"], who: "owner" },
      { effect: "deny", actions: ["read", "write"], who: "*", path: HIDDEN },
      ...(isShown ? [] : [{ effect: "deny", actions: "read", who: "*", root: "vault" }]),
      { effect: "allow", actions: ["read", "subscribe", "presence", "write", "history"], who: "*" },
    ];
    await this.hub.ok("PUT", "/access", { body: { combine: "first-applicable", rules } });
    this.#isVaultShown = isShown;
  }

  /** Adds a secret to the board, its point, its permanent card, or the vault. */
  async write(place) {
    const token = `hidden-${++this.#count}.`;
    const isVault = place === "vault";
    if (!isVault || !this.#isVaultShown) this.#forbidden.add(token);
    this.#written[isVault ? "vault" : "board"].push(token);
    if (isVault) return this.hub.ok("PUT", `/data/${token}?root=vault`, { body: token });
    const board = await this.hub.json("/data");
    const path = { board: [], point: ["point"], card: ["cards", board.cards.findIndex(({ id }) => id === "card3")] }[place];
    const { secret = [] } = path.reduce((value, step) => value[step], board);
    await this.hub.ok("PUT", `/${["data", ...path, "secret"].join("/")}`, { body: [...secret, token] });
  }

  /** Notes a secret in `bytes`, which a writer has received. */
  inspect(bytes) {
    this.leak ??= [...this.#forbidden].find((token) => bytes.includes(token)) ?? null;
  }

  /** Checks the hub and the JavaScript writers, which are in sync. */
  async audit(writers) {
    if (this.leak) throw new Fault("leak", `a writer has received ${this.leak}`);
    const [board, vault] = [await this.hub.json("/data"), await this.hub.json("/data?root=vault")];
    const all = JSON.stringify([board, Object.values(vault)]);
    const wrong = Object.values(this.#written).flat().find((token) => all.split(token).length !== 2);
    if (wrong) throw new Fault("secret lost", `the hub does not have ${wrong} once`);
    for (const { name, object, only } of writers.filter((writer) => writer.object)) {
      const own = object.doc.getMap("vault").toJSON();
      const isShown = this.#isVaultShown && (!only || only.includes("vault:"));
      if (!isDeepStrictEqual(own, isShown ? vault : {})) throw new Fault("wrong view", `${name} has the vault ${JSON.stringify(own)}`);
    }
  }
}
