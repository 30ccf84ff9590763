// Containers whose ID is derived from their place, so that peers without a common order create the
// same one. docs/internals/decisions/0106-derived-containers.md has the rules.
import { encodeUtf8 } from "lib0/string";
import * as Y from "yjs";
import { addTrait } from "../../document/traits.js";
import { memberOf } from "../tentative/rivals.js";

type Type = Y.ContentType["type"];

/** The kinds that can be derived, with their names in the hash. */
const KINDS = new Map<unknown, string>([
  [Y.Map, "map"],
  [Y.Text, "text"],
  [Y.XmlFragment, "xml"],
]);

/** The client ID that `container` would get as the next value of `key`. */
export function derivedClientId(map: Type, key: string, container: Type): number {
  const hashedForm = (id?: Y.ID): string => (id ? `${id.client}:${id.clock}` : "");
  const parent = map._item ? hashedForm(map._item.id) : `/${Y.findRootTypeKey(map)}`;
  const place = [
    KINDS.get(container.constructor),
    firstCharacters(map, key, container).length,
    hashedForm(map._map.get(key)?.lastId),
    parent,
    key,
  ];
  // FNV-1a
  return (
    encodeUtf8(place.join("\n")).reduce(
      (hash, byte) => Math.imul(hash ^ byte, 0x01000193),
      0x811c9dc5,
    ) >>> 0
  );
}

/** For a rebase: if `struct` is a derived container, and its place is as its writer saw it, creates it there under the same ID. */
export function recreateDerived(
  { id, content }: Y.Item,
  placeOf: () => { parent: Type; key: string | null } | null,
): void {
  if (id.clock !== 0 || !(content instanceof Y.ContentType)) return;
  const { parent, key = null } = placeOf() ?? {};
  if (
    !parent ||
    key === null ||
    parent.doc!.store.clients.has(id.client) ||
    derivedClientId(parent, key, content.type) !== id.client
  )
    return;
  const [container, characters] = [
    content.type._copy(),
    firstCharacters(parent, key, content.type),
  ];
  setUnder(id.client, parent, key, container);
  if (characters)
    new Y.Item(
      Y.createID(id.client, 1),
      null,
      null,
      null,
      null,
      container,
      null,
      new Y.ContentString(characters),
    ).integrate(parent.doc!._transaction!, 0);
}

/** Makes the derived containers of one peer:// document. */
export class DerivedContainers {
  /** The member whose map a collection is about to create. */
  collection: { parent: unknown; key: string } | null = null;
  private readonly clients = new Set<number>();

  /** `isReserved`: whether the document may write something else under a client ID. */
  constructor(private readonly isReserved: (client: number) => boolean) {}

  /** Whether this document has made a container under `client`. */
  has(client: number): boolean {
    return this.clients.has(client);
  }

  /**
   * Sets a member that is missing, null or a string, inside a transaction. A first use gets a derived ID: the
   * map of a collection, an empty text or XML fragment, or a text with the member's string. Returns whether it did.
   */
  set(map: Y.Map<unknown>, key: string, container: Type): boolean {
    const client = derivedClientId(map, key, container);
    const isFree = !map.doc!.store.clients.has(client) && !this.isReserved(client);
    const old = map.get(key) ?? null;
    if (
      isFree &&
      container instanceof Y.Map &&
      this.collection?.parent === map &&
      this.collection.key === key
    ) {
      setUnder(client, map, key, container);
    } else {
      // Yjs shows the content of a new text only once that is in a document.
      Y.Map.prototype.set.call(map, key, container);
      if (!isFree || charactersOf(container) !== (old ?? "")) return false;
      renumber(container, client);
      if (old === null) addTrait(container, "derived empty");
    }
    this.clients.add(client);
    return true;
  }
}

function firstCharacters(map: Type, key: string, container: Type): string {
  const old = memberOf(map, key);
  return container instanceof Y.Text && typeof old === "string" ? old : "";
}

/** The content of a text or XML fragment that has at most one run of characters and nothing else. Otherwise null. */
function charactersOf({ constructor, _map: attributes, _start: first }: Type): string | null {
  if ((constructor !== Y.Text && constructor !== Y.XmlFragment) || attributes.size > 0) return null;
  if (!first) return "";
  return !first.right && !first.deleted && first.content instanceof Y.ContentString
    ? first.content.str
    : null;
}

/** The content of `container` goes under the document's main ID. */
function setUnder(client: number, map: Type, key: string, container: Type): void {
  const left = map._map.get(key) ?? null;
  new Y.Item(
    Y.createID(client, 0),
    left,
    left?.lastId ?? null,
    null,
    null,
    map,
    key,
    new Y.ContentType(container),
  ).integrate(map.doc!._transaction!, 0);
}

/** Moves `container` and its characters to `client`. They are the main ID's last structs, and nothing names their IDs yet. */
function renumber(container: Type, client: number): void {
  const { clientID, store } = container.doc!;
  const main = store.clients.get(clientID)!;
  const items = main.splice(container._start ? -2 : -1);
  if (main.length === 0) store.clients.delete(clientID);
  items.forEach((item, clock) => (item.id = Y.createID(client, clock)));
  store.clients.set(client, items);
}
