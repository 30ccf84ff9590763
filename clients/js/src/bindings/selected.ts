// The result of one React hook. React asks for it after every write, to decide whether to render, so
// that answer must not cost a snapshot. docs/internals/decisions/0114-cost-follows-the-change.md has the reasons.
import { isContainer, isPlain } from "../document/json.js";
import { isXml } from "../view/assign/kinds.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { revisionOf } from "../view/tree.js";
import type { Source } from "./sources.js";

/** A view with fewer values than this is simply copied. A selector that reads as many from a probe needs the snapshot. */
const PROBED_MIN = 128;
/** After this many snapshots of a larger view in one turn, a needless render costs less than more of them. */
const SNAPSHOTS_MAX = 8;

/** What a write means for a hook: keep the result, compare it with a new one, or render without comparing. */
export type Verdict = "keep" | "compare" | "render";

export class Selected<T> {
  private result: { value: T; xml: unknown[]; revision: number } | null = null;
  /** Whether React's next read is its check after a write. */
  private checking = false;
  /** Whether a check has scheduled a render, which will show later writes too. */
  private isDue = false;

  subscriber(source: Source<unknown>): Source<T>["subscribe"] {
    return (changed) =>
      source.subscribe(() => {
        if (this.isDue) return;
        this.checking = true;
        changed();
      });
  }

  /** Returns the same box while `read` gives equal values. */
  get(read: () => T, equal: (a: T, b: T) => boolean, assess?: (value: T) => Verdict): { value: T } {
    const { checking, result: old } = this;
    this.checking = false;
    let verdict = checking && old && assess ? assess(old.value) : "compare";
    if (verdict === "keep" && old!.revision !== revisionsOf(old!.xml)) verdict = "compare";
    if (verdict === "render") this.result = { ...old! };
    if (verdict === "compare") {
      const value = read();
      if (!old || old.revision !== revisionsOf(old.xml) || !equal(old.value, value)) {
        const xml = (isContainer(value) ? Object.values(value) : [value]).filter(isXml);
        this.result = { value, xml, revision: revisionsOf(xml) };
      }
    }
    this.isDue = checking && this.result !== old;
    return this.result!;
  }
}

/** Returns the function that assesses a write at or below the node of `source`, for a selector whose result was `value`. */
export function assessorOf(
  source: Source<ViewNode | null | undefined>,
  select: (snapshot: unknown) => unknown,
): (value: unknown) => Verdict {
  let probing = true;
  const next = limitedComparisons();
  return (value) => {
    const node = source.read()!;
    if (node.weight < PROBED_MIN) return "compare";
    probing &&= stillSelects(select, node, value);
    return probing ? "keep" : next();
  };
}

/** Returns an assessor that allows `SNAPSHOTS_MAX` costly comparisons in each turn. */
export function limitedComparisons(): () => Verdict {
  let snapshots = 0;
  return () => {
    if (snapshots++ === 0) queueMicrotask(() => (snapshots = 0));
    return snapshots > SNAPSHOTS_MAX ? "render" : "compare";
  };
}

/**
 * Whether `select` is known to give `value` again. In place of each outdated snapshot it gets a probe: a read-only
 * proxy that reads members on demand. A memoising selector may keep one, so what a probe has shown never changes.
 */
function stillSelects(
  select: (snapshot: unknown) => unknown,
  root: ViewNode,
  value: unknown,
): boolean {
  const run: ProbeRun = { probes: [], readsLeft: PROBED_MIN };
  try {
    if (shallowEqual(select(probeOf(root, run)), value) && run.readsLeft > 0) return true;
  } catch {
    // A selector that fails on the snapshot too fails in React's render.
  } finally {
    run.readsLeft = Infinity;
  }
  for (const probe of run.probes) probe.content = probe.node.snapshot() as object;
  return false;
}

interface ProbeRun {
  probes: Probe[];
  readsLeft: number;
}

function probeOf(node: ViewNode, run: ProbeRun): object {
  return (
    node.frozen ??
    new Proxy(Array.isArray(node.target) ? [] : {}, new Probe(node, node.target, run))
  );
}

class Probe implements ProxyHandler<object> {
  private readonly shown: { key: string | symbol; part: unknown }[] = [];

  constructor(
    readonly node: ViewNode,
    public content: object,
    private readonly run: ProbeRun,
  ) {
    run.probes.push(this);
  }

  get(_: object, key: string | symbol): unknown {
    this.count(1);
    for (const each of this.shown) if (each.key === key) return each.part;
    const member: unknown = this.content[key as never];
    const child = nodeOf(member);
    const part = child ? probeOf(child, this.run) : member;
    if (this.shown.length < PROBED_MIN) this.shown.push({ key, part });
    return part;
  }

  has(_: object, key: string | symbol): boolean {
    return key in this.content;
  }

  ownKeys(): (string | symbol)[] {
    this.count(PROBED_MIN);
    return Reflect.ownKeys(this.content);
  }

  getOwnPropertyDescriptor(empty: object, key: string | symbol): PropertyDescriptor | undefined {
    if (!Object.hasOwn(this.content, key)) return undefined;
    return {
      enumerable: true,
      configurable: true,
      ...Reflect.getOwnPropertyDescriptor(empty, key),
      value: this.get(empty, key),
    };
  }

  defineProperty(): boolean {
    return false;
  }

  private count(reads: number): void {
    if ((this.run.readsLeft -= reads) <= 0)
      throw new RangeError("the selector will run again, on a whole snapshot");
  }
}

/** XML keeps its identity when it changes, so `shallowEqual` would miss that. */
function revisionsOf(xml: unknown[]): number {
  return xml.reduce((sum: number, part) => sum + revisionOf(part), 0);
}

export function shallowEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, at) => Object.is(item, b[at]));
  if (!isPlain(a) || !isPlain(b)) return false;
  const entries = Object.entries(a);
  return (
    entries.length === Object.keys(b).length &&
    entries.every(([key, item]) => key in b && Object.is(item, Reflect.get(b, key)))
  );
}
