// What an edit did, worked out from the writer's copy before and after it.
import { isDeepStrictEqual } from "node:util";
import { isWithin, nameOf, nodesOf, tokensOf } from "./board.mjs";

/** Maps each token of a copy to its description and its `count`. */
export function countTokens(copy) {
  const counted = new Map();
  for (const { token, place, register, guarded } of tokensOf(copy)) {
    counted.set(token, { token, place, register, guarded, count: (counted.get(token)?.count ?? 0) + 1 });
  }
  return counted;
}

/** Pairs the nodes that both copies have, as [old, new]. */
function commonNodes(before, after) {
  const later = new Map(nodesOf(after).map((node) => [node.place, node]));
  return nodesOf(before)
    .map((node) => [node, later.get(node.place)])
    .filter(([old, now]) => old.value !== undefined && now?.value !== undefined);
}

/**
 * Returns the tokens that an edit `puts` and `takes`, and the places that it has `created`, `removed` and `destroyed`.
 * A moved element is destroyed, and its tokens are taken and put again as a `copy`. So are the tokens
 * of a plain value or a counter that changes, except that concurrent writers leave only one of those.
 * The same holds for the moves that are `declared`.
 */
export function effectsOf(before, after, { moved = [], declared = [], destroyed = [] } = {}) {
  const [old, now] = [countTokens(before), countTokens(after)];
  const common = commonNodes(before, after);
  const remaining = new Set(common.map(([node]) => node.place));
  const removed = nodesOf(before).filter(({ place, value }) => value !== undefined && !remaining.has(place));
  const isDoubled = ({ place }) => common.filter(([node]) => node.place === place).length > 1;
  const rewritten = common
    .filter(([node]) => !isDoubled(node))
    .filter(([a, b]) => (a.plain || a.layout.type === "counter") && !isDeepStrictEqual(a.value, b.value))
    .map(([node]) => node.place);
  const within = (places, { place }) => places.some((container) => isWithin(place, container));
  const again = (found) => within(moved, found) || within(rewritten, found);
  const count = (tokens, { token }) => tokens.get(token)?.count ?? 0;
  return {
    puts: [...now.values()]
      .filter((found) => again(found) || found.count > count(old, found))
      .map((found) => ({ ...found, copy: (within(moved, found) && !within(declared, found)) || !again(found), cause: within(declared, found) ? "move" : again(found) && "rewrite" })),
    takes: [...old.values()]
      .filter((found) => again(found) || found.count > count(now, found))
      .map((found) => ({ ...found, all: again(found) || count(now, found) === 0 })),
    created: nodesOf(after).filter(({ layout, value, place }) => layout.optional && value !== undefined && !remaining.has(place)).map(({ place }) => place),
    removed: removed.map(({ place }) => place),
    destroyed: [...removed.map(({ place }) => place), ...moved, ...destroyed],
    declared,
  };
}

/** Decision 0074, step 4: records without a key are paired unless most of their strings differ. */
function isRecognisable(old, now) {
  const [a, b] = [old, now].map((row) => Object.values(row).flat());
  const shared = a.filter((feature) => b.includes(feature)).length;
  return shared >= Math.min(a.length, b.length) - shared;
}

/** The places that a diff of two whole copies may remove and insert again. */
export function movedBetween(before, after) {
  return commonNodes(before, after).flatMap(([old, now]) => {
    if (old.layout.name === "name") return isRecognisable(old.value, now.value) ? [] : [old.place];
    if (old.layout.type !== "list" || isDeepStrictEqual(old.value, now.value)) return [];
    const [a, b] = [old, now].map(({ layout, value }) => value.map((element) => nameOf(layout.of, element)));
    const common = a.filter((name) => b.includes(name));
    const repeats = new Set(a).size < a.length || new Set(b).size < b.length;
    const overtakes = (x) => common.some((y) => a.indexOf(x) < a.indexOf(y) !== b.indexOf(x) < b.indexOf(y));
    return common.filter((name) => repeats || overtakes(name)).map((name) => `${old.place}/#${name}`);
  });
}
