// The map that holds a collection: a given one, or the member of a parent, which the first write creates.
import { SynclineError } from "../base/error.js";
import { addTrait } from "../document/traits.js";
import { viewOfLiteral } from "../view/literals.js";
import { nodeOf } from "../view/node.js";

const EMPTY = Object.freeze({});

export class StoredMap<V> {
  readonly given: Record<string, unknown>;

  /** `given` is the map, or its parent if there is a `key`. `what` names the collection for errors. */
  constructor(
    given: object,
    readonly key: string | undefined,
    private readonly what: string,
  ) {
    this.given = this.checked(given);
  }

  /** The map, or an empty one that cannot be written. */
  get members(): Record<string, V> {
    const { given, key } = this;
    if (key === undefined) return given as Record<string, V>;
    // Reading a missing member makes a Vue or Svelte computation depend on it.
    const member = given[key];
    return this.checked((Object.hasOwn(given, key) ? member : null) ?? EMPTY) as Record<string, V>;
  }

  /** Is the same for all collections of one document. */
  get writer(): object {
    return nodeOf(this.given)?.tree.log.hot ?? this.given;
  }

  set(name: string, value: V): void {
    const { given, key, members } = this;
    if (members !== EMPTY) return void (members[name] = value);
    const parent = nodeOf(given);
    const derived = parent?.tree.log.hot.derived;
    if (derived) derived.collection = { parent: parent.type, key: key! };
    try {
      given[key!] = { [name]: value };
    } finally {
      if (derived) derived.collection = null;
    }
    const made = nodeOf(given[key!])?.type;
    if (made) addTrait(made, "collection");
  }

  private checked(member: unknown): Record<string, unknown> {
    if (typeof member !== "object" || member === null || Array.isArray(member)) {
      throw new SynclineError(
        422,
        "schema",
        `${this.what} is stored in an object: pass its parent and key, or initialize the member with {}`,
      );
    }
    return viewOfLiteral(member) as Record<string, unknown>;
  }
}
