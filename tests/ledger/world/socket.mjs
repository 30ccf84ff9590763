// A WebSocket class for JavaScript clients whose frames go through a Link.
import { turn } from "./clock.mjs";

/** What clients take for the hub's address. Only the path counts: the real port changes with each restart. */
export const HUB_URL = "ws://hub.invalid";

/** While `isAlive()` is false, new sockets never connect. */
export function socketClass(link, isAlive = () => true) {
  return class {
    OPEN = 1;
    readyState = 0;
    bufferedAmount = 0;
    #end;

    constructor(url, protocols) {
      const { pathname, search } = new URL(url);
      const emit = (readyState, handler, event) => {
        this.readyState = readyState;
        this[handler]?.(event);
        return turn();
      };
      if (!isAlive()) return;
      this.#end = link.attach({
        path: pathname + search,
        protocols,
        opened: () => emit(1, "onopen", {}),
        received: (frame) => emit(1, "onmessage", { data: new Uint8Array(frame).buffer }),
        closed: (code) => emit(3, "onclose", { code, reason: "" }),
      });
    }

    send(frame) {
      this.#end?.send(frame);
    }

    close() {
      this.readyState = 3;
      this.#end?.close();
    }
  };
}
