// The keys under which a Counter stores the running total of each writer.
import { randomId } from "../base/random.js";

/** A recovery tells a running total by its key. */
const KEY = /^counter:[0-9a-z]{12}$/;
export const isTotal = (key: string | null | undefined): key is string => KEY.test(key ?? "");
export const newTotalKey = (): string => `counter:${randomId().slice(0, 12)}`;
