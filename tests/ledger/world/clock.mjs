// Virtual time and seeded randomness for the JavaScript clients. Import it before them, because lib0
// keeps the functions that it finds. The test's own waiting uses node:timers, which stays real.
import { webcrypto } from "node:crypto";

const timers = new Set();
let now = Date.UTC(2030, 0, 1);
let chance = null;

function schedule(run, ms, period) {
  const timer = { run, at: now + (Number(ms) || 0), period, ref: () => timer, unref: () => timer };
  timers.add(timer);
  return timer;
}

/** Real milliseconds, for the test's own deadlines. */
export const realNow = performance.now.bind(performance);

Date.now = () => now;
// Node 18 forbids assigning it.
Object.defineProperty(performance, "now", { value: Date.now, writable: true, configurable: true });
globalThis.setTimeout = (run, ms, ...args) => schedule(() => run(...args), ms);
globalThis.setInterval = (run, ms, ...args) => schedule(() => run(...args), ms, Math.max(ms, 1));
globalThis.clearTimeout = globalThis.clearInterval = (timer) => timers.delete(timer);

const [random, getRandomValues] = [Math.random, webcrypto.getRandomValues.bind(webcrypto)];
Math.random = () => (chance ? chance.bits() / 2 ** 32 : random());
webcrypto.getRandomValues = (array) => {
  if (!chance) return getRandomValues(array);
  for (let i = 0; i < array.length; i++) array[i] = chance.bits();
  return array;
};

/** Resolves once every promise that can settle without time or I/O has settled. */
export const turn = () => new Promise((resolve) => setImmediate(resolve));

const { queueMicrotask } = globalThis;
const postponed = [];

export const clock = {
  /** Names the current turn. */
  turns: 1,

  /** Runs `body` as if its turn went on until `endTurn`: the microtasks that it queues wait. */
  keepTurn(body) {
    globalThis.queueMicrotask = (task) => postponed.push(task);
    try {
      body();
    } finally {
      globalThis.queueMicrotask = queueMicrotask;
    }
  },

  async endTurn() {
    this.turns++;
    if (postponed.length === 0) return;
    for (const task of postponed.splice(0)) queueMicrotask(task);
    await turn();
  },

  /** Drops all timers, and draws random numbers from `source`. */
  reset(source) {
    timers.clear();
    postponed.length = 0;
    now = Date.UTC(2030, 0, 1);
    chance = source;
  },

  /** Runs the next timer, if one is due by `limit`. Returns whether it did. */
  async runNext(limit = Infinity) {
    const timer = [...timers].reduce((first, each) => (!first || each.at < first.at ? each : first), null);
    if (!timer || timer.at > limit) return false;
    now = Math.max(now, timer.at);
    if (timer.period) timer.at = now + timer.period;
    else timers.delete(timer);
    timer.run();
    await turn();
    return true;
  },

  async advance(ms) {
    const end = now + ms;
    await turn();
    while (await this.runNext(end));
    now = end;
  },
};
