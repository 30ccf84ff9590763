// Compares the initial content of a new container with what its rival began with. Of the rival's
// deleted content, only the positions are known. src/content/initial_content.hpp has the same rules.
import * as Y from "yjs";

type Sequence = Pick<Y.AbstractType<unknown>, "_start">;

/** An element or a UTF-16 code unit. */
export interface FirstUnit {
  id: Y.ID;
  deleted: boolean;
  value: unknown;
}

/**
 * For each live unit of the list or text `ours`, the one that `rival` began with at its position.
 * Empty if the rival is known to have begun otherwise.
 */
export function counterparts(
  ours: Sequence,
  rival: Sequence,
  areSame: (a: unknown, b: unknown) => boolean,
): FirstUnit[] {
  let count = 0;
  for (let item = ours._start; item; item = item.right) count += item.length;
  const [own, theirs] = [firstUnits(ours, count), firstUnits(rival, count + 1)];
  if (own.length < count || theirs.length < count) return [];
  // If nothing is left to compare, at least the lengths must agree.
  if (theirs.length > count && theirs.every(({ deleted }) => deleted)) return [];
  const fits = ({ deleted, value }: FirstUnit, at: number): boolean =>
    deleted || theirs[at]!.deleted || areSame(value, theirs[at]!.value);
  return own.every(fits) ? theirs.filter((_, at) => own[at]?.deleted === false) : [];
}

/** Whether `value` has at most one element, character or plain member. */
export function isSingleEntry(value: unknown): boolean {
  if (value instanceof Y.Map) return value.size <= 1 && [...value.values()].every(isSingleEntry);
  return !(value instanceof Y.AbstractType) || value._length <= 1;
}

/**
 * Whether `ours` is a list, and all its counterparts are deleted. Nothing then shows that it is the
 * same default, and not another batch for a queue.
 */
export function meetsEmptiedList(ours: unknown, rival: Sequence): boolean {
  const pairs = ours instanceof Y.Array ? counterparts(ours, rival, Object.is) : [];
  return pairs.length > 0 && pairs.every(({ deleted }) => deleted);
}

/** Up to `count` units that the first writer of `list` has appended one after the other. */
function firstUnits(list: Sequence, count: number): FirstUnit[] {
  const units: FirstUnit[] = [];
  for (let item = list._start; item && units.length < count; item = item.right) {
    const { id, deleted, content } = item;
    const last = units.at(-1)?.id ?? null;
    if (item.rightOrigin || !Y.compareIDs(item.origin, last) || (last && last.client !== id.client))
      continue;
    if (!deleted && list instanceof Y.Text && !(content instanceof Y.ContentString)) break;
    const values: unknown[] = content.getContent();
    for (let at = 0; at < item.length && units.length < count; ++at)
      units.push({ id: Y.createID(id.client, id.clock + at), deleted, value: values[at] });
  }
  return units;
}
