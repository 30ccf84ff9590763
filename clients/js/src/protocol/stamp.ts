// A stamp names the state of an object as one user sees it: INCARNATION-EPOCH-SEQ, and ~VIEW if rules hide a part.
import type { Position } from "./codec.js";

/** Stands for the stamp of an entry that has none. No copy has reached it. */
export const UNKNOWN_STAMP = "?";

export const stampOf = ({ incarnation, seq }: Position, epoch: number, view: string): string =>
  `${incarnation}-${epoch}-${seq}${view && `~${view}`}`;

export const versionIn = (stamp: string): string => stamp.split("~")[0]!;

/** Whether `stamp` is that state or a later one. A restore breaks this order, so it holds only within one connection. */
export function reaches(stamp = "", other = ""): boolean {
  const [a, b] = [stamp, other].map((each) => /^(.*)-(\d+)-(\d+)(~.*)?$/.exec(each));
  return !!a && !!b && a[1] === b[1] && a[4] === b[4] && +a[2]! >= +b[2]! && +a[3]! >= +b[3]!;
}
