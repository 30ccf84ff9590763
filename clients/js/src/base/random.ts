/** Returns 128 random bits as text. Node 18 has no global `crypto`, so this falls back on Math.random. */
export function randomId(): string {
  const bytes = globalThis.crypto?.getRandomValues(new Uint8Array(16));
  if (!bytes) return Array.from({ length: 4 }, () => Math.random().toString(36).slice(2)).join("");
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
