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
    return this.read();
  }

  write(idiom, edit) {
    const send = (method, path, body, { query = "", headers } = {}) =>
      this.hub.ok(method, `/${["data", ...path].map(encodeURIComponent).join("/")}${query}`, { body, headers, identity: `hyperty://example.org/${this.name}` });
    return idiom({ ...edit, etag: this.etag, put: (...all) => send("PUT", ...all), remove: (path) => send("DELETE", path) });
  }
}
