// Runs the job queue of docs/guides/conditional-writes.md with workers that die, stall and lose their hub.
//
//     [SYNCLINE_OUTAGE_SECONDS=40] node tests/docs/job_queue.test.mjs build/release/syncline
//
// Without the variable, the leases are shorter, and the outage lasts only until the workers' requests have timed out.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { dirname, resolve } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { command, startHub, syncer } from "../e2e/support/support.mjs";
import { GUIDE_LEASE, SECTION, Worker } from "./job_queue_worker.mjs";

const OUTAGE_SECONDS = Number(process.env.SYNCLINE_OUTAGE_SECONDS ?? 0);
/** Seconds. A test waits for the end of the first lease, and never reaches that of the second. */
const SHORT_LEASE = 3;
const LONG_LEASE = 3600;

/** A hub with the object "jobs", and a client that adds to it. */
async function startQueue(t) {
  const hub = await startHub();
  const ann = syncer(hub, "ann");
  t.after(() => Promise.all([ann.close(), hub.stop()]));
  const jobs = await ann.create("jobs", {}, { access: "open" });
  const read = () => ann.read("jobs", "");
  return {
    hub,
    ann,
    read,
    add(...names) {
      for (const name of names) jobs.value[name] = { text: name };
      return jobs.flush();
    },
    async isDone() {
      return Object.values(await read()).every(({ text, result }) => result === text.toUpperCase());
    },
  };
}

const allRuns = (workers) => workers.flatMap(({ ran }) => ran).sort();

async function assertEachJobRanOnce(queue, workers) {
  const names = Object.keys(await queue.read()).sort();
  const isOver = async () => (await queue.isDone()) && allRuns(workers).length >= names.length;
  for (const worker of workers) await worker.until(isOver, "result for each job");
  assert.deepEqual(allRuns(workers), names);
}

/** Starts a worker, and waits until its relay holds an edit. */
async function startStalled(t, hub, options) {
  const worker = await Worker.start(t, hub, options);
  await worker.until(() => worker.relay.held.length > 0, options.hold);
  return worker;
}

async function competingWorkers(t) {
  const queue = await startQueue(t);
  const [, addJob] = SECTION.match(/`(syncline set .*?)`/);
  const env = { ...queue.hub.env, PATH: `${resolve(dirname(command))}:${process.env.PATH}` };
  await promisify(execFile)("sh", ["-c", addJob], { env });
  const workers = await Promise.all([1, 2, 3].map(() => startStalled(t, queue.hub, { hold: "claim" })));
  await queue.add(...Array.from({ length: 30 }, (_, number) => `job${number}`));
  for (const { relay } of workers) relay.release();
  await assertEachJobRanOnce(queue, workers);
}

async function unusualJobs(t) {
  const queue = await startQueue(t);
  await queue.ann.edit("jobs", [{ op: "set", pointer: "/bad", value: {} }]);
  await queue.add("a/b", "t~1");
  const worker = await Worker.start(t, queue.hub);
  const results = async () => Object.fromEntries(Object.entries(await queue.read()).map(([name, { result }]) => [name, result]));
  await worker.until(async () => Object.values(await results()).every(Boolean), "result for each job");
  assert.deepEqual(await results(), { bad: { error: "KeyError('text')" }, "a/b": "A/B", "t~1": "T~1" });
}

async function killedWorker(t) {
  const queue = await startQueue(t);
  await queue.add("saw");
  const first = await startStalled(t, queue.hub, { lease: SHORT_LEASE, hold: "result" });
  first.kill();
  const { saw: abandoned } = await queue.read();

  const second = await Worker.start(t, queue.hub, { lease: LONG_LEASE });
  await assertEachJobRanOnce(queue, [second]);
  const { saw } = await queue.read();
  assert.notEqual(saw.worker, abandoned.worker);
  assert.ok(saw.until - LONG_LEASE > abandoned.until, "the job was taken over during its lease");
}

async function lateWorker(t, isNewOwnerDone) {
  const queue = await startQueue(t);
  await queue.add("saw");
  const late = await startStalled(t, queue.hub, { lease: SHORT_LEASE, hold: "result" });
  const owner = await startStalled(t, queue.hub, { lease: LONG_LEASE, hold: "result" });
  if (isNewOwnerDone) {
    owner.relay.release();
    await assertEachJobRanOnce(queue, [owner]);
    owner.kill();
  }
  const { saw } = await queue.read();

  late.relay.release();
  await queue.add("next");
  await late.until(() => late.ran.includes("next"), "further job");
  assert.deepEqual((await queue.read()).saw, saw);
  assert.deepEqual(late.ran, ["saw", "next"]);
}

async function lostAnswer(t, lose) {
  const queue = await startQueue(t);
  await queue.add("saw");
  const unlucky = await Worker.start(t, queue.hub, { lease: LONG_LEASE, lose });
  await unlucky.until(() => unlucky.relay.lost > 0 && unlucky.retries > 0, "retry after a lost answer");
  const other = await Worker.start(t, queue.hub);
  await assertEachJobRanOnce(queue, [unlucky, other]);

  other.kill();
  await queue.add("next");
  await assertEachJobRanOnce(queue, [unlucky]);
}

async function outage(t) {
  const queue = await startQueue(t);
  await queue.add("saw", "drill", "sand", "paint");
  const finishing = await startStalled(t, queue.hub, { hold: "result" });
  const options = { hold: "claim", lease: OUTAGE_SECONDS ? GUIDE_LEASE : 12 };
  const claiming = await Promise.all([1, 2].map(() => startStalled(t, queue.hub, options)));

  await queue.hub.stop("SIGKILL");
  const newcomer = await Worker.start(t, queue.hub);
  const workers = [finishing, ...claiming, newcomer];
  for (const { relay } of workers) relay.close();
  for (const { relay } of workers) relay.release();
  await sleep(OUTAGE_SECONDS * 1000);
  // One attempt has lost its connection, and the next has waited for another in vain.
  for (const worker of claiming) await worker.until(() => worker.retries >= 2, "second retry");

  const hub = await startHub({ data: queue.hub.data, port: queue.hub.port });
  t.after(() => hub.stop());
  await Promise.all(workers.map(({ relay }) => relay.open()));
  queue.ann.reconnect();
  await assertEachJobRanOnce(queue, workers);

  for (const worker of [finishing, ...claiming]) worker.kill();
  await queue.add("next");
  await newcomer.until(() => newcomer.ran.includes("next"), "job");
}

test("the job queue", { concurrency: true }, (t) =>
  Promise.all([
    t.test("runs each job once while workers compete for it", competingWorkers),
    t.test("stores a job's exception, and takes any name", unusualJobs),
    t.test("gives a killed worker's job to another after its lease", killedWorker),
    t.test("rejects a late result while the new owner works", (t) => lateWorker(t, false)),
    t.test("keeps the new owner's result when a late one arrives", (t) => lateWorker(t, true)),
    t.test("runs a job once after the answer to its claim was lost", (t) => lostAnswer(t, "claim")),
    t.test("runs a job once after the answer to its result was lost", (t) => lostAnswer(t, "result")),
    t.test("keeps its workers and runs each job once through an outage", outage),
  ]));
