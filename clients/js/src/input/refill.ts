// After Back, or in a restored session, a browser puts a field's earlier value into it. That value is
// outdated, so the next keystroke would delete what other users have typed since.
import type { TextElement } from "./field.js";

/** Asks the browser not to refill `element`, and calls `revert` when it may have done so. Returns the function that stops that. */
export function preventRefills(element: TextElement, revert: () => void): () => void {
  // A test's stand-in for an element may lack these members.
  const dom = element as Partial<HTMLInputElement>;
  // The page's own value, such as "street-address", stays.
  if (!dom.hasAttribute?.("autocomplete")) dom.setAttribute?.("autocomplete", "off");
  // Chromium refills just before this event, and sends none to the element.
  const page = dom.ownerDocument?.defaultView;
  page?.addEventListener("pageshow", revert);
  return () => page?.removeEventListener("pageshow", revert);
}
