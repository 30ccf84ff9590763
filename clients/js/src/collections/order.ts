/** Compares strings as C++ compares their UTF-8. The operator `<` puts surrogate pairs before U+E000. */
export function byCodePoints(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) ++at;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}
