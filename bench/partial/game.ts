// A card game whose players take turns. A turn ends when every player that may see it has it.
import assert from "node:assert/strict";
import type { DataObject } from "@syncline/client";
import { identityOf } from "../lib/hub.js";
import type { Hub } from "../lib/hub.js";

interface Cards {
  table: { top: number };
  hands: Record<string, { top: number }>;
}

const HIDDEN_HANDS = {
  combine: "first-applicable",
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "owner" },
    { effect: "allow", actions: ["read", "write"], who: "self", path: "/hands/*" },
    { effect: "deny", actions: ["read", "write"], who: "*", path: "/hands/*" },
    { effect: "allow", actions: ["read", "subscribe", "write"], who: "*" },
  ],
};

export class Game {
  private turn = 0;

  private constructor(private readonly players: DataObject<Cards>[]) {}

  static async deal(hub: Hub, size: number, hands: "hidden" | "open"): Promise<Game> {
    const url = `comm://bench/${hands}`;
    const names = Array.from({ length: size }, (_, index) => String(index));
    const initial = { table: { top: 0 }, hands: Object.fromEntries(names.map((name) => [identityOf(name), { top: 0 }])) };
    const dealer = hub.connect("dealer");
    await dealer.create(url, initial, { access: hands === "hidden" ? HIDDEN_HANDS : "open" });
    await dealer.unsubscribe(url);
    const players: DataObject<Cards>[] = [];
    for (const name of names) players.push(await hub.connect(name).subscribe<Cards>(url));
    for (const { value } of players) assert.equal(Object.keys(value.hands).length, hands === "hidden" ? 1 : size);
    return new Game(players);
  }

  /** Each of `turns` turns changes the table, the hand of the player whose turn it is, or both. */
  async play(turns: number, place: "table" | "hand" | "table and a hand"): Promise<void> {
    for (const last = this.turn + turns; this.turn < last; ) {
      const seat = ++this.turn % this.players.length;
      const player = this.players[seat];
      const others = this.players.filter((other) => other !== player);
      const viewers = others.filter(({ value }) => place !== "hand" || identityOf(String(seat)) in value.hands);
      const arrivals = viewers.map(({ doc }) => new Promise((resolve) => doc.once("update", resolve)));
      if (place !== "hand") player.value.table.top = this.turn;
      if (place !== "table") player.value.hands[identityOf(String(seat))].top = this.turn;
      await Promise.all([player.flush(), ...arrivals]);
    }
    if (place !== "hand") for (const { value } of this.players) assert.equal(value.table.top, this.turn);
  }
}
