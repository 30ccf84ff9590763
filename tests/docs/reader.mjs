// Performs the steps of a Markdown page as a reader would (README.md in this folder).
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { launchChromium } from "../e2e/support/browser.mjs";
import { buildProject, install } from "../e2e/support/installed.mjs";
import { temporaryDirectory } from "../e2e/support/support.mjs";
import { DEADLINE, until } from "../support/until.mjs";
import { Shell, write } from "./shell.mjs";
import { appearsIn } from "./steps.mjs";

const PROJECT = `cmake_minimum_required(VERSION 3.25)
project(Page LANGUAGES CXX)
find_package(Syncline REQUIRED)
add_executable(main main.cpp)
target_link_libraries(main PRIVATE syncline::syncline)
`;

async function listens(host, port) {
  const socket = connect(port, host);
  const connected = await once(socket, "connect").then(Boolean, () => false);
  socket.destroy();
  return connected;
}

/** Has one method for each action of a step. */
export class Reader {
  #prefix = install();
  #shell;
  #hubPort;
  #hub;
  #previous;
  #background = [];

  constructor(ports) {
    this.#hubPort = ports.hubPort;
    this.#shell = new Shell(this.#prefix, ports);
  }

  /** Returns a shell script that runs the block. C++ is compiled first. */
  #script({ language, code }) {
    if (language === "sh") return code;
    if (language === "js") {
      const module = join(this.#shell.cwd, `${this.#shell.jobs.length}.mjs`);
      write(module, code);
      return `node "${module}"`;
    }
    assert.equal(language, "cpp", `cannot run a block of language "${language}": give it a marker`);
    const source = temporaryDirectory();
    write(join(source, "CMakeLists.txt"), PROJECT);
    write(join(source, "main.cpp"), code);
    return `"${buildProject(source, this.#prefix)}/main"`;
  }

  /** Returns what the block printed. */
  async run(step) {
    const { status, output } = (this.#previous = await this.#shell.run(this.#script(step)));
    assert.ok(status === 0, `ended with ${status}:\n${output}`);
    return output;
  }

  async fails(step) {
    const { status, output } = (this.#previous = await this.#shell.run(this.#script(step)));
    assert.ok(status > 0, `expected a non-zero exit status, got ${status}:\n${output}`);
  }

  file({ argument, code }) {
    write(join(this.#shell.cwd, argument), code);
  }

  async background(step) {
    const job = this.#shell.start(this.#script(step));
    this.#background.push(job);
    const isHub = step.language === "sh" && /\bsyncline (hub|demo)\b/.test(step.code);
    if (isHub) this.#hub = job;
    const text = step.argument.replace(/^until\s+/, "");
    const ready = async () => job.output.includes(text) && (!isHub || (await listens("127.0.0.1", this.#hubPort)));
    const explain = () => `the block to ${text ? `print "${text}"` : "start"}:\n${job.output}`;
    // The block may compile a program first.
    await until(async () => job.status !== undefined || (await ready()), explain, 10 * DEADLINE);
    assert.ok(await ready(), `expected ${explain()}`);
  }

  hub() {
    return this.background({ language: "sh", code: "syncline hub", argument: "" });
  }

  async stop({ argument }) {
    const job = argument === "hub" ? this.#hub : this.#background.at(-1);
    assert.ok(this.#background.includes(job), "there is no background block to stop");
    assert.ok(!job.status, `ended with ${job.status} before it was stopped:\n${job.output}`);
    this.#background = this.#background.filter((other) => other !== job);
    this.#previous = job;
    await job.interrupt();
  }

  output({ code }) {
    const outputs = () => [this.#previous, ...this.#background].map((job) => job?.output ?? "");
    return until(
      () => outputs().some((output) => appearsIn(code, output)),
      () => `these lines. The outputs are:\n${outputs().join("\n-----\n")}`,
    );
  }

  async browse({ argument }) {
    const [, url, text] = /^(\S+) shows (.+)$/.exec(argument) ?? assert.fail("expected: browse URL shows TEXT");
    const { hostname, port } = new URL(url);
    await until(() => listens(hostname, Number(port)), `a server at ${url}`);
    const browser = await launchChromium();
    try {
      const page = await browser.newPage();
      page.setDefaultTimeout(4 * DEADLINE);
      const errors = [];
      page.on("pageerror", (error) => errors.push(error.message));
      await page.goto(url);
      const shows = (wanted) =>
        document.body.innerText.includes(wanted) ||
        [...document.querySelectorAll("input, textarea")].some((field) => field.value.includes(wanted));
      await page.waitForFunction(shows, text).catch(async () => {
        assert.fail(`the page shows:\n${await page.innerText("body")}\n${errors.join("\n")}`);
      });
      assert.deepEqual(errors, []);
    } finally {
      await browser.close();
    }
  }

  /** Performs the steps in order, and names the one that fails. */
  async follow(steps) {
    assert.ok(steps.length > 0, "there is no code to run");
    for (const step of steps.filter(({ action }) => action !== "fragment")) {
      try {
        await this[step.action](step);
      } catch (error) {
        assert.fail(`${step.action} ${step.argument}\n${step.code ?? ""}\n${error.message}`);
      }
    }
    this.#checkBackground();
  }

  /** Fails if a background block has failed meanwhile. */
  #checkBackground() {
    for (const job of this.#background) assert.ok(!job.status, `a background block ended with ${job.status}:\n${job.output}`);
  }

  close() {
    this.#shell.close();
  }
}
