// The members that one component adds to this client's presence.
import type { MaybeObject } from "./sources.js";

export class OwnPresence {
  private object: MaybeObject;
  private names: string[] = [];

  /** Publishes the JSON object `members` in `object`, and withdraws the earlier members that it lacks. */
  set(object: MaybeObject, members = "{}"): void {
    if (object !== this.object) this.publish({});
    this.object = object;
    this.publish(JSON.parse(members));
  }

  private publish(members: object): void {
    const { object, names } = this;
    this.names = Object.keys(members);
    if (!object || object.ended || names.length + this.names.length === 0) return;
    const others = Object.entries(object.awareness.getLocalState() ?? {}).filter(
      ([name]) => !names.includes(name),
    );
    object.awareness.setLocalState({ ...Object.fromEntries(others), ...members });
  }
}
