// Syncer.setSchema: changes an object's schema, content and minimum version in one step.
import { checkInteger, invalidOption, refuseUnknown } from "../base/error.js";
import type { EditOp, JsonInput, MessageOf } from "../protocol/codec.js";
import type { Requests } from "../protocol/requests.js";
import { sendable } from "../protocol/sendable.js";
import { checked, complete, withoutTypedForms } from "../replica/edit.js";
import type { Wire } from "../replica/wire.js";
import type { DataObject } from "./data_object.js";
import { checkStrictLists } from "./strict_operations.js";

export interface SetSchemaOptions {
  /** Operations as for `Syncer.edit`, which make the content fit the new schema. */
  operations?: EditOp[];
  /** The lowest `appVersion` that may subscribe. By default it stays as it is. */
  minAppVersion?: number;
  /** Fails with 409 "epoch" unless the object has this epoch. 0 matches any. */
  ifEpoch?: number;
  /** Gives the result or the error, and changes nothing. */
  dryRun?: boolean;
}

export interface SetSchemaResult {
  /** Whether the schema, the content or the minimum version has changed, or would in a dry run. */
  changed: boolean;
  epoch: number;
  /** Ignored schema keywords, and removed containers, whose offline edits will be rejected. They are also logged. */
  warnings: string[];
}

/** Resolves once `object`, the caller's open copy if it has one, shows the change. */
export async function changeSchema(
  requests: Requests,
  wire: Wire,
  object: DataObject | undefined,
  url: string,
  schema: JsonInput,
  { operations = [], minAppVersion, ifEpoch = 0, dryRun = false, ...rest }: SetSchemaOptions,
): Promise<SetSchemaResult> {
  refuseUnknown(rest);
  checkInteger("minAppVersion", minAppVersion ?? 0);
  checkInteger("ifEpoch", ifEpoch);
  if (typeof dryRun !== "boolean") throw invalidOption("dryRun", "true or false");
  if (!Array.isArray(operations)) throw invalidOption("operations", "an array");
  const ops = operations.map(checked).map(complete);
  if (wire.strictLists) checkStrictLists(ops);
  // The writes of this turn were made for the old schema.
  object?.seal();
  const answer = await requests.send(
    {
      type: "set_schema",
      url,
      schema: sendable(schema, "the schema"),
      ops: (wire.typedForms ? ops : ops.map(withoutTypedForms)) as Required<EditOp>[],
      min_app_version: minAppVersion ?? null,
      if_epoch: ifEpoch,
      dry_run: dryRun,
      once: false,
    },
    dryRun ? { repeatable: true } : { unknownOutcome: "reason" },
  );
  const result = (answer as MessageOf<"value">).value as unknown as SetSchemaResult;
  for (const warning of result.warnings) console.warn(`syncline: ${url}: ${warning}`);
  if (!dryRun) await object?.valueUpdates.reach(0, result.epoch);
  return result;
}
