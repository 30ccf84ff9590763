// An application on a cluster: writers at each hub that edit boards, upload and delete files, and watch a live list.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Uploader } from "../e2e/support/files_support.mjs";
import { RECOVERY } from "../e2e/support/nats.mjs";
import { objectPath } from "../e2e/support/rest_client.mjs";
import { becomes } from "../support/until.mjs";
import { asOwner, Board } from "./board.mjs";
import { NEW, OLD } from "./versions.mjs";
import { answered, RestWriter, SyncerWriter, Unavailable, YjsWriter } from "./writers.mjs";

const PREFIX = "comm://example.org/team/";
const BOARDS = 6;
/** Above this number of files in a board, each upload is followed by a deletion. */
const FILES_KEPT = 6;
/** Milliseconds between two edits of a writer, and between two uploads to a board. */
const [EDIT_PAUSE, UPLOAD_PAUSE] = [100, 500];

/** Waits until `read()` returns `expected`. A failure shows `what` beside the difference. */
const converges = (read, expected, what) => becomes(() => ({ [what]: read() }), { [what]: expected }, RECOVERY);

export class Workload {
  boards = Array.from({ length: BOARDS }, (_, i) => new Board(`${PREFIX}board-${i}`));
  /** Objects that exist for a short time, so that the lists gain and lose entries: whether each exists, if known. */
  #notes = new Map();
  #hubs;
  #writers;
  #syncers;
  /** For each writer, the boards that have acknowledged an edit, and whether a file was stored, since the last reset. */
  #progress = new Map();
  #problems = [];
  #isRunning = false;
  #count = 0;

  /** `hubs` has the hub at each address. The caller replaces its elements. */
  constructor(hubs) {
    this.#hubs = hubs;
  }

  async open() {
    const hubs = this.#hubs;
    for (const [i, board] of this.boards.entries()) await board.create(hubs[i % hubs.length]);
    this.#syncers = hubs.flatMap((hub, i) =>
      [OLD, NEW].map((version, j) => new SyncerWriter(hub, `${(i + j) % 2 ? "guest" : "member"}-${version.name}-${i}`, version)),
    );
    this.#writers = [...this.#syncers, ...hubs.flatMap((hub, i) => [new RestWriter(hub, `rest-${i}`), new YjsWriter(hub, `yjs-${i}`)])];
    for (const writer of this.#syncers) await writer.open(this.boards.map(({ url }) => url), `${PREFIX}*`);
  }

  async close() {
    this.#isRunning = false;
    await Promise.all(this.#syncers.map(({ syncer }) => syncer.close()));
  }

  /** Runs `change` under load. Then it pauses the writers, and verifies all that was acknowledged so far. */
  async during(change) {
    this.#isRunning = true;
    const loops = [...this.#writers.map((writer) => this.#edit(writer)), ...this.#hubs.map((_, i) => this.#churn(i))];
    const uploaders = this.boards.map((board) => this.#upload(board));
    try {
      await this.progress();
      await change();
      await this.progress();
    } finally {
      this.#isRunning = false;
      loops.push(...uploaders.map((uploader) => uploader.stop()));
    }
    await Promise.all(loops);
    assert.deepEqual(this.#problems, []);
    await this.verify();
  }

  /** Resolves once each writer whose hub runs has edited every board, and has stored a file if it can. */
  async progress() {
    for (const writer of this.#writers) this.#progress.set(writer, { edited: new Set(), uploaded: !writer.upload });
    const running = new Set(this.#running().map(({ url }) => url));
    const stalled = () => {
      assert.deepEqual(this.#problems, []);
      const behind = [...this.#progress].filter(([, { edited, uploaded }]) => edited.size < BOARDS || !uploaded);
      return behind.filter(([{ hub }]) => running.has(hub.url)).map(([{ name }]) => name);
    };
    await converges(stalled, [], "stalled writers");
  }

  /** Checks every hub, every syncer's copies and every list. No writer may be active. */
  async verify() {
    const hubs = this.#running();
    const listed = new Map();
    for (const [i, board] of this.boards.entries()) {
      const [data, ...others] = await Promise.all(hubs.map((hub) => board.verifyEntries(hub)));
      for (const other of others) assert.deepEqual(other, data);
      const hub = hubs[(i + this.#count) % hubs.length];
      await board.verifyFiles(hub);
      await board.nameVersion(hub, data);
      await board.verifyHistory(hub);
      for (const { name, objects } of this.#syncers) {
        const expected = { ...data };
        if (name.startsWith("guest")) delete expected.secret;
        await converges(() => objects.get(board.url).toJSON(), expected, `${name}'s copy of ${board.url}`);
      }
      listed.set(board.url, { latest: data.latest });
    }
    for (const [url, exists] of this.#notes) {
      const { status } = await asOwner(hubs[0], "HEAD", objectPath(url));
      if (exists !== undefined) assert.equal(status === 200, exists, `${url} has the status ${status}`);
      if (status === 200) listed.set(url, { latest: url });
    }
    const expected = [...listed.keys()].sort().map((url) => [url, listed.get(url)]);
    for (const hub of hubs) {
      const { objects } = await answered(asOwner(hub, "GET", `/api/v1/objects?glob=${PREFIX}*`), 200);
      assert.deepEqual(objects.map(({ url }) => url), expected.map(([url]) => url));
    }
    for (const { name, list } of this.#syncers)
      await converges(() => list.error ?? list.entries.map(({ url, value }) => [url, value]), expected, `${name}'s list`);
  }

  summary() {
    const sum = (count) => this.boards.reduce((total, board) => total + count(board), 0);
    const edits = sum((board) => board.acknowledged().length);
    return `${edits} edits, ${sum(({ files }) => files.size)} files and ${sum(({ deletedFiles }) => deletedFiles.length)} deletions`;
  }

  #running() {
    return this.#hubs.filter((hub) => !hub.over);
  }

  /** Only an outage may fail a request. */
  #failed(what, error) {
    if (!(error instanceof Unavailable)) this.#problems.push(`${what}: ${error.stack}`);
  }

  async #edit(writer) {
    for (let turn = this.#count++; this.#isRunning; await sleep(EDIT_PAUSE)) {
      const [board, entry] = [this.boards[turn++ % BOARDS], `${writer.name}:${this.#count++}`];
      const progress = this.#progress.get(writer);
      board.entries.set(entry, false);
      try {
        await writer.append(board.url, entry);
        board.entries.set(entry, true);
        progress?.edited.add(board);
      } catch (error) {
        this.#failed(entry, error);
      }
    }
  }

  #upload(board) {
    const writers = this.#writers.filter((writer) => writer.upload);
    let turn = 2 * this.boards.indexOf(board);
    const upload = async (bytes) => {
      const writer = writers[turn++ % writers.length];
      const progress = this.#progress.get(writer);
      try {
        if (board.files.size > FILES_KEPT) await board.deleteFile(writer.hub);
        await sleep(UPLOAD_PAUSE);
        const reference = await writer.upload(board.url, bytes);
        if (progress) progress.uploaded = true;
        return reference;
      } catch (error) {
        this.#failed(`a file of ${writer.name}`, error);
        throw error;
      }
    };
    return Object.assign(new Uploader([upload]), { stored: board.files });
  }

  /** Creates notes through hub `i`, and deletes two in three through the next hub. */
  async #churn(i) {
    for (let turn = 0; this.#isRunning; await sleep(UPLOAD_PAUSE)) {
      const url = `${PREFIX}note-${this.#count++}`;
      try {
        this.#notes.set(url, undefined);
        await answered(asOwner(this.#hubs[i], "POST", "/api/v1/objects", { url, data: { latest: url } }), 201);
        const stays = turn++ % 3 === 0;
        if (!stays) await answered(asOwner(this.#hubs[(i + 1) % this.#hubs.length], "DELETE", objectPath(url)), 204);
        this.#notes.set(url, stays);
      } catch (error) {
        this.#failed(url, error);
      }
    }
  }
}
