// Typing without a browser.
import { bindInput } from "@syncline/client";

/** Enters `value` in a stand-in for an <input> that is bound to `record[key]`. Throws if the write fails. */
export function enter(record, key, value, options) {
  const field = Object.assign(new EventTarget(), { value: "", selectionStart: 0, selectionEnd: 0, ownerDocument: new EventTarget(), setSelectionRange() {} });
  let failure;
  const unbind = bindInput(field, record, key, { ...options, onError: (error) => (failure = error) });
  Object.assign(field, { value, selectionEnd: value.length }).dispatchEvent(new Event("input"));
  unbind();
  if (failure) throw failure;
}
