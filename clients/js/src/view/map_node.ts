// The view of a Y.Map: a plain object.
import * as Y from "yjs";
import type { Members } from "../document/content.js";
import { isText } from "../document/difference.js";
import { isXml, textOf } from "./assign/kinds.js";
import { nodeOf, TRAPS, ViewNode } from "./node.js";
import type { ViewTree } from "./tree.js";

function isSimple(value: unknown): value is string | number | boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean";
}

/** Whether a member can go from `old` to `value` without a plan, since neither has content. */
function isSimpleChange(old: unknown, value: unknown): value is string | number | boolean {
  return isSimple(value) && (isSimple(old) || old === undefined || old === null);
}

/** The most keys, with deleted ones, that are read from the shared map itself. */
const SCANNED_KEYS_MAX = 64;

export class MapNode extends ViewNode<Members, Y.Map<unknown>> {
  /** The keys that another client was the last to write or delete. */
  foreign: Set<string> | null = null;
  /** Called with each member that changes, and with null if all may have. */
  onMember: ((key: string | null) => void) | null = null;
  /** The keys of the target, from the first call of `keys()` on a map with many deleted ones. */
  private liveKeys: Set<string> | null = null;
  /** The formatted content of the live texts that this node held when it was removed. */
  private texts: Map<string, unknown[]> | null = null;

  constructor(tree: ViewTree) {
    super(tree, {}, TRAPS);
  }

  /** The keys of the shared map. Unlike Yjs, it does not pass every key that was ever deleted. */
  keys(): Iterable<string> {
    const { type } = this;
    return type && type._map.size <= SCANNED_KEYS_MAX
      ? type.keys()
      : (this.liveKeys ??= new Set(Object.keys(this.target)));
  }

  assign(key: string, value: unknown, whole = false): void {
    const { tree } = this;
    tree.catchUp();
    if (Object.is(this.target[key], value) && Object.hasOwn(this.target, key) && !whole) return;
    if (!this.attached) {
      this.texts?.delete(key);
      return this.store(key, value);
    }
    const { type } = this;
    if (!type) return this.assignPlain(key, value);
    this.foreign?.delete(key);
    const old = type.get(key);
    if (isText(old) && typeof value === "string" && !whole)
      return tree.writeText(old, value, () => this.store(key, value));
    if (typeof value === "string" && isXml(old) && value !== old.toString())
      return this.overwrite(key, value, true);
    if (!isSimpleChange(old, value)) return this.overwrite(key, value, whole);
    const change = (): void => tree.log.hot.set(type, key, value);
    if (tree.writer.writeQuietly(type, change)) this.store(key, value);
    else tree.write(change, () => this.store(key, value), "scalar");
  }

  erase(key: string): boolean {
    this.eraseAll([key]);
    return true;
  }

  /** Removes members as one edit. */
  eraseAll(names: string[]): void {
    this.tree.catchUp();
    const keys = names.filter((key) => Object.hasOwn(this.target, key));
    const commit = (): void => keys.forEach((key) => this.drop(key));
    if (keys.length === 0 || !this.attached) return commit();
    if (this.json) {
      const rest = { ...(this.json as Members) };
      for (const key of keys) delete rest[key];
      return this.tree.writePlain(this, rest, commit);
    }
    const change = (): void => {
      for (const key of keys) {
        nodeOf(this.target[key])?.preserve();
        this.foreign?.delete(key);
        this.type!.delete(key);
      }
    };
    this.tree.write(change, commit, "several");
  }

  override swap(key: string, replacement: ViewNode): void {
    this.onMember?.(key);
    super.swap(key, replacement);
  }

  load(source: Y.Map<unknown> | object, given: Members | undefined): void {
    this.texts = this.liveKeys = null;
    this.onMember?.(null);
    const { target } = this;
    const add = (shared: unknown, key: string): void => {
      const value = this.tree.mirror(shared, this, given?.[key], key);
      if (key !== "__proto__") target[key] = value;
      else
        Object.defineProperty(target, key, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
    };
    if (source instanceof Y.Map) source.forEach(add);
    else for (const [key, shared] of Object.entries(source)) add(shared, key);
  }

  refresh(keys: Iterable<string | null> = this.allKeys()): void {
    const type = this.type!;
    for (const key of keys) {
      if (key === null) continue;
      const has = Object.hasOwn(this.target, key);
      if (has === type.has(key) && (!has || this.tree.mirrors(this.target[key], type.get(key))))
        continue;
      if (this.tree.remote) (this.foreign ??= new Set()).add(key);
      else this.foreign?.delete(key);
      if (type.has(key)) this.exchange(key, type.get(key));
      else this.drop(key);
    }
  }

  /** Whether the target has exactly the members of the shared map. */
  get isCurrent(): boolean {
    const { target, tree } = this;
    const type = this.type!;
    let count = 0;
    for (const key in target) {
      const item = type._map.get(key);
      if (
        !item ||
        item.deleted ||
        !tree.mirrors(target[key], item.content.getContent()[item.length - 1])
      )
        return false;
      ++count;
    }
    return count === type._map.size || count === type.size;
  }

  member(key: string): unknown {
    const live = this.type?.get(key);
    if (isText(live)) return live;
    const delta = this.attached ? undefined : this.texts?.get(key);
    return delta ? textOf(delta) : this.target[key];
  }

  storePlain(child: ViewNode, json: object): () => void {
    const key = this.keyOf(child) as string;
    this.tree.log.hot.set(this.type!, key, json);
    return () => this.foreign?.delete(key);
  }

  inherit(previous: this): void {
    this.foreign = previous.foreign;
  }

  protected preserveTexts(): void {
    this.type?.forEach(
      (live, key) => isText(live) && (this.texts ??= new Map()).set(key, live.toDelta()),
    );
  }

  /** The keys of the target, and then the other ones that the shared map has ever had. */
  private allKeys(): string[] {
    const keys = Object.keys(this.target);
    this.type!._map.forEach((_, key) => Object.hasOwn(this.target, key) || keys.push(key));
    return keys;
  }

  private overwrite(key: string, value: unknown, whole: boolean): void {
    this.tree.assign(this, {
      given: [value],
      old: [this.target[key]],
      whole,
      plan: (plan, at) => plan.member(this, key, value, `${at}/${key}`),
      report: (assigned) => assigned.add(this.type!, [key]),
      commit: (shared) => this.exchange(key, shared, value),
    });
  }

  private assignPlain(key: string, value: unknown): void {
    const json = this.tree.converted(this, [value], (kinds, at) =>
      kinds.plain(value, `${at}/${key}`),
    );
    this.tree.writePlain(this, { ...this.json, [key]: json }, () =>
      this.exchange(key, json, value),
    );
  }

  /** Shows `shared` under `key`, in a new view unless `given` has one for it. */
  private exchange(key: string, shared: unknown, given?: unknown): void {
    this.release(this.target[key], key);
    this.store(key, this.tree.mirror(shared, this, given, key));
  }

  private store(key: string, value: unknown): void {
    this.put(key, value);
    this.onMember?.(key);
    this.liveKeys?.add(key);
    this.changed();
  }

  private drop(key: string): void {
    this.release(this.target[key], key);
    this.remove(key);
    this.liveKeys?.delete(key);
    this.onMember?.(key);
    this.changed();
  }
}
