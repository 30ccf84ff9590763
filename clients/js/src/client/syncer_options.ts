// The options of a Syncer: their defaults and their checks.
import { identityUrl } from "../base/address.js";
import {
  checkInteger,
  invalidOption,
  malformed,
  refuseUnknown,
  SynclineError,
} from "../base/error.js";
import { parseHubUrl } from "../base/hub_url.js";
import type { Trace } from "../base/trace.js";
import type { ConnectionOptions, WebSocketConstructor } from "../protocol/connection.js";
import type { Storage } from "../storage/storage.js";

const NO_WEBSOCKET =
  'no global WebSocket: pass the option "WebSocket", for example from the package ws';

/** The options that the programs of 0.7 pass, and that take only one value. */
export interface FixedOptions {
  /** @deprecated It has no effect. */
  edition?: number;
  /** @deprecated It is always on. */
  strictDefaults?: boolean;
  /** @deprecated It is always on. */
  strictResume?: boolean;
  /** @deprecated It is always on. */
  localFirst?: boolean;
}

export interface SyncerOptions extends FixedOptions {
  /** This client's identity, `hyperty://DOMAIN/NAME`. It may be left out if the token names it. */
  identity?: string;
  /** The hub: `ws://HOST:PORT`, or the whole URL of its `/sync` endpoint. */
  url: string;
  /** A token, or a function that is called for each connection and before the current token expires. */
  token?: string | (() => string | Promise<string>);
  /** Keeps objects and unsent edits across restarts: `indexedDbStorage()` or `fileStorage()`. */
  storage?: Storage;
  /** Earlier values of `url` for the same hub. What the storage has for them is used for `url`, also offline. */
  formerUrls?: readonly string[];
  /** The WebSocket class. Node before 22 has none; pass that of the package `ws`. */
  WebSocket?: WebSocketConstructor;
  /** Milliseconds until a request fails with 408, including the time to connect. 30 s by default; may be Infinity. */
  timeout?: number;
  /** If false, a written object with the member "$type" is data, and never names a stored kind. */
  typedForms?: boolean;
  /** Reordering a plain list throws 400 "strict_lists": use an `OrderedList` or a `Tree`. False allows it, at the risk of the edits that others make meanwhile. */
  strictLists?: boolean;
  /** This program's version, 0 by default. An object with a higher `minAppVersion` ends with 403 "upgrade_required". */
  appVersion?: number;
  /** Receives every step of every change, for charts and debugging. */
  trace?: (step: Trace) => void;
}

/** The checked options. Its URLs are canonical. */
export type Settings = ConnectionOptions &
  Required<Pick<SyncerOptions, "formerUrls" | "timeout" | "typedForms" | "strictLists">> & {
    [Name in "storage" | "trace"]: SyncerOptions[Name];
  };

/** Throws 400 for an invalid or unknown option. */
export function settingsOf(options: SyncerOptions): Settings {
  const {
    url,
    identity = "",
    token = "",
    timeout = 30_000,
    storage,
    trace,
    ...more
  } = options ?? {};
  const {
    typedForms = true,
    strictLists = true,
    appVersion = 0,
    formerUrls = [],
    ...others
  } = more;
  const { WebSocket = globalThis.WebSocket as WebSocketConstructor | undefined, ...rest } = others;
  refuseUnknown(withoutFixedOptions(rest));
  for (const [name, value] of Object.entries({ strictLists, typedForms }))
    if (typeof value !== "boolean") throw invalidOption(name, "a boolean");
  if (!Array.isArray(formerUrls)) throw invalidOption("formerUrls", "an array of hub URLs");
  checkInteger("appVersion", appVersion);
  return {
    ...{ token, timeout, storage, trace, typedForms, strictLists, appVersion },
    formerUrls: formerUrls.map(endpoint),
    url: endpoint(url),
    identity: identity && identityUrl(identity),
    WebSocket: storage?.unavailable ?? WebSocket ?? NO_WEBSOCKET,
  };
}

/** The WebSocket URL of a hub: `/sync` if no path is given, and ws(s) for http(s). */
function endpoint(text: string): string {
  try {
    const [href, , , pathname] = parseHubUrl(text.replace(/^http/, "ws"));
    return pathname.length > 1 ? href : href.replace(/(\/\/[^/?#]*)\/?/, "$1/sync");
  } catch {
    throw malformed(`invalid hub URL "${text}": expected ws://HOST:PORT`);
  }
}

/** Returns the other options. Throws 400 if one of these has another value. */
function withoutFixedOptions(options: FixedOptions): object {
  const { edition = 1, strictDefaults, strictResume, localFirst, ...others } = options;
  if (edition !== 1)
    throw new SynclineError(
      400,
      "unknown_edition",
      `unknown edition ${typeof edition === "string" ? JSON.stringify(edition) : String(edition)}: the only one is 1; remove the option`,
    );
  for (const [name, value] of Object.entries({ strictDefaults, strictResume, localFirst }))
    if (value !== undefined && value !== true)
      throw malformed(`${name} is always on: remove the option`);
  return others;
}
