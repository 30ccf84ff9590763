// Reports where a script is, shortly before ctest's timeout kills it. The timer runs in a thread of
// its own, so it also fires if the main thread is blocked. It only reports, and fails no test.
import { createHook } from "node:async_hooks";
import { writeSync } from "node:fs";
import process from "node:process";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

/** The part of the timeout after which the report is due. */
const REPORT_AT = 0.9;
/** Milliseconds that the main thread has to describe its state. */
const ANSWER_MS = 2000;

/** Calls `listener` when node:test runs a test or a hook. test.beforeEach() would start the runner in every script. */
function onTestStart(listener) {
  const tests = new Map();
  createHook({
    init(id, type, _trigger, resource) {
      if (type === "Test") tests.set(id, resource);
    },
    before(id) {
      const test = tests.get(id);
      if (test) listener(`"${test.name}"${test.loc ? ` at ${test.loc.file}:${test.loc.line}` : ""}`);
    },
  }).enable();
}

/** `describe` returns the report's lines about the script's waits and processes. */
export function startWatchdog(timeoutSeconds, describe) {
  const reportAt = performance.timeOrigin + REPORT_AT * timeoutSeconds * 1000;
  const worker = new Worker(new URL(import.meta.url), { workerData: { reportAt }, execArgv: [] });
  onTestStart((test) => worker.postMessage({ test }));
  worker.on("message", () => {
    worker.postMessage({ lines: [...describe(), `open handles: ${process.getActiveResourcesInfo().join(", ")}`] });
  });
  worker.unref();
}

function watch({ reportAt }) {
  // A worker's console writes through the main thread.
  const print = (line) => writeSync(2, `watchdog: ${line}\n`);
  let lastTest = "none";
  let unanswered;
  parentPort.on("message", ({ test, lines }) => {
    lastTest = test ?? lastTest;
    if (!lines) return;
    clearTimeout(unanswered);
    lines.forEach(print);
  });
  setTimeout(() => {
    print(`the timeout is near; last test or hook started: ${lastTest}`);
    unanswered = setTimeout(() => print("the main thread is blocked in a synchronous call or a loop"), ANSWER_MS);
    parentPort.postMessage("describe");
  }, reportAt - Date.now());
}

if (!isMainThread && workerData?.reportAt) watch(workerData);
