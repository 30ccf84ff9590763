// Maps that are filled on first use.

type AnyMap<K, V> = Pick<Map<K, V>, "get"> & { set(key: K, value: V): unknown };

/** The value at `key`. It adds what `make` returns if there is none. */
export function valueIn<K, V>(map: AnyMap<K, V>, key: K, make: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}

/** The list at `key`. It adds an empty one if there is none. */
export const listIn = <K, V>(map: AnyMap<K, V[]>, key: K): V[] => valueIn(map, key, () => []);
