// Makes an app from the guide's files and those of app/, with the built client, and bundles it.
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { readSteps } from "../docs/steps.mjs";
import { temporaryDirectory } from "../e2e/support/support.mjs";

export const HERE = dirname(fileURLToPath(import.meta.url));
export const PACKAGES = join(HERE, "node_modules");

const execute = promisify(execFile);

/** Stands for Expo's configuration. It has a resolver of its own, which withSyncline must keep. */
const EXPO_CONFIG = `
const { getDefaultConfig, mergeConfig } = require("@react-native/metro-config");
exports.getDefaultConfig = (folder) => mergeConfig(getDefaultConfig(folder), {
  maxWorkers: 1,
  cacheStores: [],
  reporter: { update() {} },
  watchFolders: [require("node:path").dirname(folder), ${JSON.stringify(PACKAGES)}],
  serializer: { getModulesRunBeforeMainModule: () => [] },
  resolver: {
    useWatchman: false,
    resolveRequest: (context, name, platform) =>
      context.resolveRequest(context, ["react-native", "expo-sqlite"].includes(name) ? folder + "/" + name + ".js" : name, platform),
  },
});`;

const BUNDLER = `
const metro = require("metro");
const [, profile, out] = process.argv;
metro.loadConfig()
  .then((config) => metro.runBuild(config, { entry: "index.js", out, platform: "android", minify: false, unstable_transformProfile: profile }))
  .then(() => process.exit(0));`;

/** Returns the app's folder. */
export async function makeProject(token) {
  const root = realpathSync(temporaryDirectory());
  const folder = join(root, "app");
  const write = (name, text) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  symlinkSync(PACKAGES, join(root, "node_modules"));
  cpSync(join(HERE, "app"), folder, { recursive: true });
  for (const { action, argument, code } of readSteps(readFileSync("docs/guides/react-native.md", "utf8"))) if (action === "file") write(argument, code);
  write("token.ts", `export const token = "${token}";`);
  write("package.json", '{"name": "shopping"}');
  write("babel.config.js", 'module.exports = { presets: ["module:@react-native/babel-preset"] };');
  write("node_modules/expo/metro-config.js", EXPO_CONFIG);

  const client = join(folder, "node_modules/@syncline/client");
  mkdirSync(client, { recursive: true });
  // `npm pack` would build the client again, under other tests.
  for (const name of ["package.json", "dist"]) cpSync(join("clients/js", name), join(client, name), { recursive: true });
  return folder;
}

/** Returns the path of the bundle for one of Metro's profiles. */
export async function bundle(folder, profile) {
  const path = join(temporaryDirectory(), "bundle.js");
  await execute(process.execPath, ["--eval", BUNDLER, profile, path], { cwd: folder });
  return path;
}

/** Resolves to the bytecode that React Native's own compiler makes. */
export async function compile(path) {
  await execute(join(PACKAGES, "hermes-compiler/hermesc/linux64-bin/hermesc"), ["-w", "-emit-binary", "-out", `${path}.hbc`, path]);
  return readFileSync(`${path}.hbc`);
}
