// What a writer can tell about a transaction before a room judges it: the nodes that it touches are
// found as the room finds them (src/access/trace.cpp, denials.cpp), and the rules are asked about each.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import type { Json } from "../protocol/codec.js";
import { ANONYMOUS, Rules } from "../protocol/rules.js";
import type { Action, Known, Place, Writer } from "../protocol/rules.js";
import { structsIn, unitsIn } from "../document/updates.js";
import { parentOf } from "./draft.js";
import type { Draft } from "./draft.js";
import { WriteLog } from "./write_log.js";

interface Touch {
  place: Place;
  action: Action;
  /** The depth from which the nodes on its way are removed. */
  removed?: number;
}

export class Foresight {
  private rules: Rules | null = null;
  private identity = "";
  /** By client id: the last run of its clocks that one author was seen to bring. */
  private readonly authors = new Map<number, { from: number; to: number; by: string }>();

  /** Whether there are rules to ask. */
  get judges(): boolean {
    return this.rules !== null;
  }

  /** `access`: null where no path makes a difference, as none does to a preset. */
  learn(access: Json, writer: Writer): void {
    this.identity = writer.identity;
    this.rules = access !== null && typeof access === "object" ? new Rules(access, writer) : null;
  }

  /** The elements that an update has moved keep their creators, whom only the hub knows. */
  noteAuthor(update: Uint8Array, by: string, doc: Y.Doc): void {
    if (!this.rules || !by || removesElement(update, doc)) return;
    const ids = Y.parseUpdateMeta(update);
    for (const [client, to] of ids.to) {
      const last = this.authors.get(client);
      const from = ids.from.get(client)!;
      this.authors.set(client, { from: last?.by === by && last.to === from ? last.from : from, to, by });
    }
  }

  /** A room that has lost something takes whoever brings it back for its author. */
  forgetAuthors(): void {
    this.authors.clear();
  }

  /** 403 in the room's words, where the rules forbid some of it whatever the writer cannot know. */
  denial(draft: Draft, url: string): SynclineError | null {
    for (const item of [...draft.made, ...draft.deleted]) {
      const holder = parentOf(item)._item;
      if (holder && draft.made.has(holder)) continue; // part of what made that
      const touch = holder?.deleted ? this.takenAlong(item, draft) : this.touch(item, draft);
      const rule = touch && this.rules?.forbidding(touch.place, touch.action, touch.removed);
      if (rule) return this.errorFor(touch, rule, url);
    }
    return null;
  }

  /** Whether the rules are known to forbid `action` on a member of `type`, on an element (null), or on a text itself. */
  forbids(type: Y.AbstractType<any>, key: string | null, action: Action): boolean {
    return !!this.rules?.forbidding(this.placeIn(type, key), action);
  }

  /** As `forbids`, but returns the rejection that the hub would send. */
  rejection(type: Y.AbstractType<unknown>, key: string | null, action: Action, url: string): { error: SynclineError; paths: string[] } | null {
    const place = this.placeIn(type, key);
    const rule = this.rules?.forbidding(place, action);
    return rule ? { error: this.errorFor({ place, action }, rule, url), paths: [print(place)] } : null;
  }

  private errorFor(touch: Touch, rule: string, url: string): SynclineError {
    const who = this.identity === ANONYMOUS ? "an anonymous session" : this.identity;
    const why = rule === "default" ? "no rule of the object allows it" : `denied by ${rule}`;
    return new SynclineError(403, "denied", `${who} may not ${touch.action} ${print(touch.place)} of ${url}: ${why}`, rule);
  }

  placeIn(type: Y.AbstractType<unknown>, key: string | null): Place {
    const { root, steps } = type._item ? this.placeOf(type._item) : { root: Y.findRootTypeKey(type), steps: [] };
    return { root, steps: key === null && type instanceof Y.Text ? steps : [...steps, { key, own: null }] };
  }

  /** What an item that came or went does to a type that stays. */
  private touch(item: Y.Item, { made, deleted }: Draft): Touch | null {
    const parent = parentOf(item);
    if (item.parentSub !== null) {
      // All that happens to one key is one touch: from the value before to the one now.
      if (!made.has(item)) {
        return { place: this.placeOf(item), action: parent._map.get(item.parentSub)!.deleted ? "remove" : "change" };
      }
      const replaces = item.left && (made.has(item.left) || deleted.has(item.left));
      return replaces ? null : { place: this.placeOf(item), action: "add" };
    }
    if (made.has(item) && item.deleted) return null;
    if (!inText(item)) return { place: this.placeOf(item), action: item.deleted ? "remove" : "add" };
    // A room may not know that a root is a text, and take a type in it for an element.
    if (!parent._item && item.content instanceof Y.ContentType) return null;
    return { place: above(this.placeOf(item)), action: "change" };
  }

  /** The removal of an item that stood in what was removed or replaced, where the room asks about it. */
  private takenAlong(item: Y.Item, draft: Draft): Touch | null {
    if (draft.made.has(item) || inText(item)) return null;
    const outermost = wayTo(item).find(({ deleted }) => deleted)!;
    if (WriteLog.of(parentOf(item).doc!).moves.isReordered(outermost)) return null;
    const top = this.touch(outermost, draft);
    const place = this.placeOf(item);
    if (!top || !this.rules?.looksBelow(above(place))) return null;
    return { place, action: "remove", removed: top.place.steps.length + (top.action === "remove" ? 0 : 1) };
  }

  private placeOf(item: Y.Item): Place {
    const way = wayTo(item);
    const steps = way.map(({ parentSub, lastId }) => ({ key: parentSub, own: this.isOwn(lastId) }));
    return { root: Y.findRootTypeKey(parentOf(way[0]!)), steps };
  }

  private isOwn({ client, clock }: Y.ID): Known {
    const run = this.authors.get(client);
    return run && run.from <= clock && clock < run.to ? run.by === this.identity : null;
  }
}

function removesElement(update: Uint8Array, doc: Y.Doc): boolean {
  return unitsIn(Y.decodeUpdate(update).ds).some((units) => structsIn(doc, units).some((struct) => struct instanceof Y.Item && struct.parent instanceof Y.Array));
}

/** From what stands in a root down to the item. */
function wayTo(item: Y.Item): Y.Item[] {
  const way = [];
  for (let at: Y.Item | null = item; at; at = parentOf(at)._item) way.push(at);
  return way.reverse();
}

function inText(item: Y.Item): boolean {
  return item.parentSub === null && item.parent instanceof Y.Text;
}

function above({ root, steps }: Place): Place {
  return { root, steps: steps.slice(0, -1) };
}

function print({ root, steps }: Place): string {
  const pointer = steps.map(({ key }) => `/${key?.replaceAll("~", "~0").replaceAll("/", "~1") ?? "*"}`).join("");
  return (root === "data" ? pointer : `${root}:${pointer}`) || "the root";
}
