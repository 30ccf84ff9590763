// Addresses: object URLs and identities, in the one form in which they are compared. The same as
// src/bus/address.cpp makes.
//
// Canonical: scheme and authority in lower case; in the path every byte but the unreserved
// characters (A-Z a-z 0-9 - . _ ~) and "/" percent-encoded in upper case.
import { encodeUtf8 } from "lib0/string";
import { SynclineError } from "./error.js";

/** Bytes of a canonical URL, at most. */
const URL_BYTES_MAX = 4096;

/** Bytes of a room name, at most. */
const ROOM_NAME_BYTES_MAX = 1024;

/**
 * The canonical form of an object's URL, `SCHEME://AUTHORITY/PATH`, or the URL of a Yjs room name.
 * Throws 400 for a missing scheme, authority or path, a query or fragment, a bad "%", or excess length.
 */
export function objectUrl(text: string): string {
  // One of Syncline's own schemes with a single slash is probably a typo, not a room name.
  if (typeof text === "string" && !/^([a-z][a-z0-9+.-]*:\/\/|(comm|hyperty|yjs):\/)/i.test(text)) return roomUrl(text);
  return canonical(text, "object URL", "SCHEME://DOMAIN/PATH");
}

function roomUrl(name: string): string {
  const wrong = (why: string): SynclineError => malformed(name, "room name", why, `1 to ${ROOM_NAME_BYTES_MAX} bytes of UTF-8`);
  if (name === "") throw wrong("it is empty");
  if (encodeUtf8(name).length > ROOM_NAME_BYTES_MAX) throw wrong("it is too long");
  try {
    return `yjs://local/${encodePath(name)}`;
  } catch {
    throw wrong("it is not UTF-8");
  }
}

/** The canonical form of a glob over URLs or room names. Throws 400. */
export function urlGlob(text: string): string {
  const isOfRooms = !/^($|\*\*|[a-z][a-z0-9+.-]*:\*\*)|:\/\//i.test(text);
  const start = isOfRooms ? "" : (/^.*?:\/\/[^/]*|^[a-z][a-z0-9+.-]*:/is.exec(text)?.[0] ?? "");
  const rest = text.slice(start.length);
  try {
    if (!isOfRooms && /[?#]/.test(rest)) throw new URIError();
    const path = rest.split("*").map((part) => encodePath(isOfRooms ? part : decodeURIComponent(part)));
    return (isOfRooms ? "yjs://local/" : start.toLowerCase()) + path.join("*");
  } catch {
    throw malformed(text, "glob", "it can match no URL", "a URL with the wildcards * and **");
  }
}

function encodePath(path: string): string {
  const escape = (character: string): string => `%${character.charCodeAt(0).toString(16).toUpperCase()}`;
  return encodeURIComponent(path).replace(/[!'()*]/g, escape).replaceAll("%2F", "/");
}

/** The canonical form of an identity. Also 400: an empty step in its path, "." or "..". */
export function identityUrl(text: string): string {
  const [what, form] = ["identity", "hyperty://DOMAIN/NAME"];
  const out = canonical(text, what, form);
  if (!out.startsWith("hyperty://")) throw malformed(text, what, "its scheme is not hyperty", form);
  const steps = out.slice("hyperty://".length).split("/");
  if (steps.some((step) => step === "" || step === "." || step === "..")) {
    throw malformed(text, what, 'a segment of its path is empty, "." or ".."', form);
  }
  return out;
}

function canonical(given: string, what: string, form: string): string {
  const text = String(given);
  const wrong = (why: string): SynclineError => malformed(text, what, why, form);
  const parts = /^([a-z][a-z0-9+.-]*):\/\/([^/]*)(.*)$/is.exec(text);
  if (!parts) throw wrong(text.indexOf(":/") === text.indexOf("://") ? "it has no scheme" : 'no "://" follows its scheme');
  const [, scheme = "", authority = "", path = ""] = parts;
  if (authority === "") throw wrong("it has no domain");
  if (!/^[\w.~:[\]-]*$/.test(authority)) throw wrong("its domain is not a valid host name and port");
  if (path.length < 2) throw wrong("it has no path after the domain");
  if (/[?#]/.test(path)) throw wrong('it has a query or a fragment ("?" and "#" in a path are %3F and %23)');
  if (/%(?![0-9a-f]{2})/i.test(path)) throw wrong('a "%" is not followed by two hexadecimal digits');
  let name: string;
  try {
    name = encodePath(decodeURIComponent(path));
  } catch {
    throw wrong("it is not UTF-8");
  }
  const out = `${scheme}://${authority}`.toLowerCase() + name;
  if (out.length > URL_BYTES_MAX) throw wrong(`it is longer than ${URL_BYTES_MAX} bytes`);
  return out;
}

/** Quotes a little of what may be long or unprintable. */
function malformed(given: string, what: string, why: string, form: string): SynclineError {
  const text = String(given);
  const start = text.slice(0, 80).replace(/[\x00-\x1f\x7f]/g, "?");
  const quoted = `"${start}${text.length > 80 ? "…" : ""}"`;
  return new SynclineError(400, "malformed", `invalid ${what} ${quoted}: ${why}; expected ${form}`);
}

/** Whether peers share the object, so that no hub orders its edits. */
export const isPeerUrl = (url: string): boolean => url.startsWith("peer://");
