// Finds a record by its key member, in another list or after its removal. src/content/source.hpp has the same rule.
import { valueIn } from "../base/maps.js";
import { KEY_NAMES, keyOf } from "./content.js";

/** A key that more records have identifies none of them. */
const NAMESAKES_MAX = 16;

/** The first key member of a plain object with its value, or undefined. */
export function recordKey(record: object): string | undefined {
  for (const name of Array.isArray(record) ? [] : KEY_NAMES) {
    const key = keyOf(record, name);
    if (key !== undefined) return `${name}:${JSON.stringify(key)}`;
  }
  return undefined;
}

const hasAllOf = (a: object, b: object): boolean =>
  Object.keys(b).every((name) => Object.hasOwn(a, name));

/** Lists have keys of their own, so one record must also have all members of the other. A note such as `{id: 7}` is another record. */
export const fits = (inserted: object, old: object): boolean =>
  hasAllOf(inserted, old) || (Object.keys(inserted).length > 1 && hasAllOf(old, inserted));

export class RecordsByKey<T> {
  private readonly records = new Map<string, Map<T, object>>();

  get isEmpty(): boolean {
    return this.records.size === 0;
  }

  /** Does nothing if `record` has no key. */
  add(record: object, value: T): void {
    const key = recordKey(record);
    if (key !== undefined) valueIn(this.records, key, () => new Map()).set(value, record);
  }

  /** The only record that has the key of `record`, and that `record` fits. */
  find(record: object): T | undefined {
    const named = this.isEmpty ? undefined : this.records.get(recordKey(record) ?? "");
    const found =
      named && named.size <= NAMESAKES_MAX
        ? [...named].filter(([, other]) => fits(record, other))
        : [];
    return found.length === 1 ? found[0]![0] : undefined;
  }
}
