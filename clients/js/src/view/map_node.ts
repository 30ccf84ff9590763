// The view of a Y.Map: a plain object.
import * as Y from "yjs";
import { rewrite } from "../difference.js";
import { convert } from "../json.js";
import { nodeOf, TRAPS, ViewNode } from "./node.js";
import { isText } from "./tree.js";
import type { ViewTree } from "./tree.js";

type Members = Record<string, unknown>;

function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean";
}

export class MapNode extends ViewNode<Members, Y.Map<unknown>> {
  /** The formatted content of the live texts that this node held when it was removed. */
  private texts: Map<string, unknown[]> | null = null;

  constructor(tree: ViewTree) {
    super(tree, {}, TRAPS);
  }

  assign(key: string, value: unknown): void {
    this.tree.catchUp();
    if (Object.is(this.target[key], value) && Object.hasOwn(this.target, key)) return;
    if (!this.attached) {
      this.texts?.delete(key);
      return this.store(key, value);
    }
    const old = this.type?.get(key);
    if (isText(old) && typeof value === "string") return this.tree.write(this, () => rewrite(old, value), () => this.store(key, value));
    const simple = this.type && isScalar(value) && (isScalar(old) || old === undefined || old === null);
    if (simple && this.tree.writer.writeQuietly(this.type!, () => this.tree.hot.set(this.type!, key, value))) this.store(key, value);
    else this.overwrite(key, value);
  }

  erase(key: string): boolean {
    this.tree.catchUp();
    if (!Object.hasOwn(this.target, key)) return true;
    if (!this.attached) return this.drop(key);
    const change = (): void => {
      nodeOf(this.target[key])?.preserve();
      this.type!.delete(key);
    };
    this.tree.write(this, change, () => this.drop(key));
    return true;
  }

  load(source: Y.Map<unknown> | object, given: Members | undefined): void {
    this.texts = null;
    for (const [key, shared] of source instanceof Y.Map ? source : Object.entries(source)) {
      const value = this.tree.mirror(shared, this, given?.[key]);
      Object.defineProperty(this.target, key, { value, writable: true, enumerable: true, configurable: true });
    }
  }

  refresh(keys: Iterable<string | null> = new Set([...Object.keys(this.target), ...this.type!.keys()])): void {
    const type = this.type!;
    for (const key of keys) {
      if (key === null) continue;
      const has = Object.hasOwn(this.target, key);
      if (!type.has(key)) {
        if (has) this.drop(key);
      } else if (!has || !this.tree.mirrors(this.target[key], type.get(key))) {
        if (has) this.release(this.target[key]);
        this.store(key, this.tree.mirror(type.get(key), this));
      }
    }
  }

  override member(key: string): unknown {
    const live = this.type?.get(key);
    if (isText(live)) return live;
    const delta = this.attached ? undefined : this.texts?.get(key);
    if (!delta) return this.target[key];
    const text = new Y.Text();
    text.applyDelta(delta);
    return text;
  }

  protected overwrite(key: string, value: unknown): void {
    const shared = isScalar(value) ? value : this.converted((at, conversion) => convert(value, `${at}/${key}`, conversion));
    const old = this.target[key];
    const change = (): void => {
      nodeOf(old)?.preserve();
      this.tree.hot.set(this.type!, key, shared);
    };
    this.tree.replace(this, change, () => {
      this.release(old);
      this.store(key, this.tree.mirror(shared, this, value));
    });
  }

  protected preserveMember(key: string): void {
    const live = this.type?.get(key);
    if (isText(live)) (this.texts ??= new Map()).set(key, live.toDelta());
  }

  private store(key: string, value: unknown): void {
    this.put(key, value);
    this.changed();
  }

  private drop(key: string): true {
    this.release(this.target[key]);
    this.remove(key);
    this.changed();
    return true;
  }
}
