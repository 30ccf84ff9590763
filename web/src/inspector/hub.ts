// The connection to the hub that served this page: a Syncer, and its REST API as the same caller.
import { Syncer, SynclineError } from "@syncline/client";
import { keepToken, token } from "../token";

const IDENTITY_KEY = "inspector-identity";

export const ANONYMOUS = "hyperty://local/anonymous";

export interface RequestOptions {
  method?: string;
  query?: Record<string, string | number>;
  body?: unknown;
  signal?: AbortSignal;
}

/** Reloads the page as another caller. With neither field, it signs out. */
export function signIn(caller: { token?: string; identity?: string }): void {
  keepToken((caller.token ?? "").replace(/^\s*Bearer\s+/i, ""));
  sessionStorage.setItem(IDENTITY_KEY, caller.identity ?? "");
  location.reload();
}

export class Hub {
  /** With a proxy's path prefix, and a slash at the end. */
  readonly httpUrl = new URL(".", location.href).href;
  readonly socketUrl = this.httpUrl.replace(/^http/, "ws");
  readonly hasToken = token() !== "";
  /** The identity to claim on a hub without authentication. */
  private readonly claimed = this.hasToken ? "" : (sessionStorage.getItem(IDENTITY_KEY) ?? "");
  readonly syncer = new Syncer({
    url: `${this.socketUrl}sync`,
    identity: this.claimed,
    token: token(),
    // The inspector shows any shape, so it passes every object's minimum.
    appVersion: Number.MAX_SAFE_INTEGER,
  });

  get connected(): boolean {
    return this.syncer.state === "connected";
  }

  /** Calls `listener` after each reconnect, until `signal` aborts. */
  onReconnect(listener: () => void, signal?: AbortSignal): void {
    const off = this.syncer.on("state", ({ state }) => state === "connected" && listener());
    signal?.addEventListener("abort", off);
  }

  /** Sends a request to OBJECT/`action`. */
  request(object: string, action: string, options?: RequestOptions): Promise<Response> {
    return this.fetch(`objects/${encodeURIComponent(object)}/${action}`, options);
  }

  /** Sends a request to a path below `api/v1/`. Throws a SynclineError unless it succeeds. */
  async fetch(path: string, options: RequestOptions = {}): Promise<Response> {
    const { method = "GET", query = {}, body, signal = null } = options;
    const url = new URL(`api/v1/${path}`, this.httpUrl);
    const parameters = Object.entries(this.claimed ? { ...query, identity: this.claimed } : query);
    url.search = parameters.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("&");
    const headers = this.hasToken ? { Authorization: `Bearer ${token()}` } : {};
    const response = await fetch(url, {
      method,
      headers,
      signal,
      body: body === undefined ? null : JSON.stringify(body),
    }).catch(() => {
      throw new SynclineError(503, "unavailable", "the hub cannot be reached");
    });
    if (response.ok) return response;
    // A proxy's error page is not JSON.
    const { error } = await response.json().catch(() => ({}));
    throw new SynclineError(response.status, error?.reason ?? "", error?.message ?? `HTTP status ${response.status}`);
  }

  async json<T>(object: string, action: string, options?: RequestOptions): Promise<T> {
    return (await this.request(object, action, options)).json();
  }
}
