// A backend that uses the REST API. It has no copy, so it always reads the hub's content.
import { IDIOMS } from "../idioms/rest.mjs";

export class RestWriter {
  idioms = IDIOMS;

  constructor(name, hub) {
    Object.assign(this, { name, hub });
  }

  async read() {
    return (await this.hub.content()).value;
  }

  /** Reads the content for a later conditional write. */
  async copy() {
    ({ etag: this.etag } = await this.hub.content());
    this.base = await this.read();
    return structuredClone(this.base);
  }

  write(idiom, edit) {
    const identity = `hyperty://example.org/${this.name}`;
    const send = (method, path, body, { query = "", headers } = {}) =>
      this.hub.ok(method, `/${["data", ...path].map(encodeURIComponent).join("/")}${query}`, { body, headers, identity });
    return idiom({
      ...edit,
      etag: this.etag,
      base: this.base,
      pointer: (...steps) => [...edit.path, ...steps].map((step) => `/${step}`).join(""),
      put: (...all) => send("PUT", ...all),
      remove: (path) => send("DELETE", path),
      patch: (path, kind, body) => send("PATCH", path, body, { query: "?typed=true", headers: { "Content-Type": `application/${kind}-patch+json` } }),
      edit: (...ops) => this.hub.ok("POST", "/edit", { body: { ops }, identity }),
    });
  }
}
