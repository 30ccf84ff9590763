// Stands for lib0/webcrypto in React Native (metro.ts). Yjs draws its client IDs from it, which are no secrets.

export function getRandomValues(array: Uint8Array | Uint32Array): Uint8Array | Uint32Array {
  if (globalThis.crypto) return crypto.getRandomValues(array);
  for (let at = 0; at < array.length; at++) array[at] = Math.random() * 2 ** 32;
  return array;
}

/** Undefined unless the app has installed it. */
export const subtle = globalThis.crypto?.subtle;
