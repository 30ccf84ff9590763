// The options that the programs of 0.7 pass, and that take only one value.
import { SynclineError } from "../base/error.js";

export interface FixedOptions {
  /** @deprecated It has no effect. */
  edition?: number;
  /** @deprecated It is always on. */
  strictDefaults?: boolean;
  /** @deprecated It is always on. */
  strictResume?: boolean;
  /** @deprecated It is always on. */
  localFirst?: boolean;
}

/** Returns the other options. Throws 400 if one of these has another value. */
export function withoutFixedOptions(options: FixedOptions): object {
  const { edition = 1, strictDefaults, strictResume, localFirst, ...others } = options;
  if (edition !== 1)
    throw new SynclineError(
      400,
      "unknown_edition",
      `unknown edition ${typeof edition === "string" ? JSON.stringify(edition) : String(edition)}: the only one is 1; remove the option`,
    );
  for (const [name, value] of Object.entries({ strictDefaults, strictResume, localFirst }))
    if (value !== undefined && value !== true)
      throw new SynclineError(400, "malformed", `${name} is always on: remove the option`);
  return others;
}
