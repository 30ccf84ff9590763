// @syncline/client/metro: what React Native's bundler needs for the client.
import { fileURLToPath } from "node:url";

type Resolve = (context: Context, moduleName: string, platform: string | null) => unknown;
type Context = { resolveRequest: Resolve };

/** This module is also built into the folder cjs. */
const WEBCRYPTO = fileURLToPath(import.meta.url).replace(
  /(cjs.)?metro\.c?js$/,
  "base/webcrypto.js",
);

/**
 * Returns Metro's configuration with a source of random numbers for Yjs, whose own one needs a
 * native module. A `resolveRequest` in `config` still gets all other requests.
 */
export function withSyncline<Config extends object>(config: Config): Config {
  if (typeof config !== "object" || config === null || "then" in config)
    throw new TypeError(
      "withSyncline needs Metro's configuration, such as getDefaultConfig(__dirname); await a promise first",
    );
  const { resolver } = config as { resolver?: { resolveRequest?: Resolve | null } };
  const resolveRequest: Resolve = (context, moduleName, platform) =>
    moduleName === "lib0/webcrypto"
      ? { type: "sourceFile", filePath: WEBCRYPTO }
      : (resolver?.resolveRequest ?? context.resolveRequest)(context, moduleName, platform);
  return { ...config, resolver: { ...resolver, resolveRequest } };
}
