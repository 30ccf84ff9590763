// Runs the shell blocks of docs/guides/install.md that install things, each in a fresh Debian container.
// tools/ports/container.sh has made the build, the packages and the base image, which is the second argument.
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { readSteps } from "../docs/steps.mjs";
import { temporaryDirectory } from "../e2e/support/support.mjs";
import { output, repository } from "../install/support.mjs";

// The manual's own tests skip these blocks.
const guide = readFileSync(join(repository, "docs/guides/install.md"), "utf8").replaceAll("<!-- test: skip make ports runs it -->\n", "");
const steps = readSteps(guide);

/** The block under a heading, without the commands that build the project. */
function block(heading, language = "sh") {
  const { code } = steps.find((step) => step.heading === heading && step.language === language);
  return code.replace(/^make (build|package)\b.*$/gm, "");
}

/** Runs a script in the checkout, in a container that has only sudo. Its /app has `examples/hello`. */
function inFreshDebian(script) {
  const app = temporaryDirectory();
  cpSync(join(repository, "examples/hello/main.cpp"), join(app, "main.cpp"));
  const project = "cmake_minimum_required(VERSION 3.25)\nproject(App CXX)\nadd_executable(app main.cpp)\n";
  writeFileSync(join(app, "CMakeLists.txt"), project + block("Link the library with CMake", "cmake"));
  const prepare = `echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes; apt-get update; apt-get install sudo`;
  const container = output("buildah", ["from", "--pull-never", process.argv[3]]).trim();
  const options = ["-v", `${repository}:${repository}`, "-v", `${app}:/app`, "--workingdir", repository];
  return output("buildah", ["run", ...options, container, "--", "bash", "-ec", `${prepare}\n${script}`]);
}

const HELLO = /^Alice has "Plan B", done: true$/m;

test("the Debian packages bring what the command and a program with pkg-config need", () => {
  const printed = inFreshDebian(`
    ${block("Install from packages")}
    syncline demo --headless
    apt-get install --no-install-recommends g++ pkg-config
    cd /app
    ${block("Link the library with pkg-config")}
    ./app`);
  assert.match(printed, /Syncer 2 -> Syncer 1: post report change/);
  assert.match(printed, HELLO);
});

test("the listed libraries suffice for a subproject's configuration, and for a program after `make install`", () => {
  const printed = inFreshDebian(`
    apt-get install --no-install-recommends cmake g++ make
    ${block("Build the library as a subproject")}
    cmake -S . -B /app/library -DSYNCLINE_COMMAND=OFF -DSYNCLINE_TESTS=OFF
    ${block("Install from source")}
    cmake -S /app -B /app/build
    cmake --build /app/build
    /app/build/app`);
  assert.match(printed, HELLO);
});

test("npm installs the client from its tarball", () => {
  const cwd = temporaryDirectory();
  writeFileSync(join(cwd, "package.json"), "{}");
  output("bash", ["-ec", block("Add the JavaScript client to a project").replace("/path/to/syncline/", repository)], { cwd });
  const program = 'import { Syncer } from "@syncline/client"; console.log(typeof Syncer)';
  assert.equal(output(process.execPath, ["--input-type=module", "--eval", program], { cwd }), "function\n");
});
