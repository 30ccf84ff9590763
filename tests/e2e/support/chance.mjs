// Random choices that a later run can repeat.
import process from "node:process";
import { Chance } from "../../property/support.mjs";

/** Returns a new generator with the seed SYNCLINE_FIRST_SEED, and prints the seed. */
export function seededChance() {
  const seed = Number(process.env.SYNCLINE_FIRST_SEED ?? 1);
  console.log(`SYNCLINE_FIRST_SEED=${seed}`);
  return new Chance(seed);
}
