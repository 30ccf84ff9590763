// Parses a job's command line.
import { parseArgs } from "node:util";

export const SYNCLINE = "build/release/syncline";

type Options = Record<string, string | number | boolean | undefined>;

function numberOf(name: string, text: string): number {
  const kind = name === "rounds" ? "integer" : "number";
  const number = Number(text);
  if (number > 0 && (kind === "number" || Number.isInteger(number))) return number;
  throw new Error(`invalid --${name} "${text}": expected a positive ${kind}`);
}

/**
 * Returns `defaults` with the given options, each of the type of its default. `operand` names the
 * option that a bare argument sets. Exits if the command line is invalid.
 */
export function parseOptions<T extends Options>(defaults: T, operand?: keyof T & string): T {
  const names = Object.keys(defaults);
  const typeOf = (name: string) => (typeof defaults[name] === "boolean" ? "boolean" : "string");
  try {
    const { values, positionals } = parseArgs({
      options: Object.fromEntries(names.map((name) => [name, { type: typeOf(name) }] as const)),
      allowPositionals: operand !== undefined,
    });
    const given: Options = operand && positionals[0] ? { [operand]: positionals[0] } : {};
    for (const [name, value] of Object.entries(values)) {
      given[name] = typeof defaults[name] === "number" ? numberOf(name, String(value)) : value;
    }
    return { ...defaults, ...given };
  } catch (error) {
    console.error(`bench: ${(error as Error).message}\noptions: --${names.join(", --")}`);
    process.exit(2);
  }
}
