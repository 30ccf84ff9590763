// The feature "closed copies": a program ends its object, and leaves the copy in its data file.
import { isDeepStrictEqual } from "node:util";
import { Fault } from "./model.mjs";

/** By writer, its `copy` and its number of `frames` when it last closed that. */
const closings = new WeakMap();

export const canClose = (writer) => writer.file && !writer.isClosed;

export async function closeCopy(run, writer) {
  if (writer.isClosed) return;
  await writer.settle();
  closings.set(writer, { copy: await run.read(writer), frames: writer.frames });
  run.copies.delete(writer);
  await writer.closeCopy();
  await run.until(`${writer.name}'s object does not end`, async () => (await writer.endReason()) === "unsubscribed");
  await writer.settle();
}

/** The program gets no frame meanwhile, so the copy must come from its data file. */
export async function reopenCopy(run, writer) {
  if (!writer.isClosed) return;
  const listed = await writer.call("objects");
  if (listed.length !== 1) throw new Fault("wrong closed copy", `${writer.name} lists ${JSON.stringify(listed)}`);
  await run.open(writer, { start: () => writer.openCopy() });
  await writer.settle();
  const [closing, copy] = [closings.get(writer), await run.read(writer)];
  if (closing?.frames === writer.frames && !isDeepStrictEqual(copy, closing.copy)) {
    throw new Fault("wrong closed copy", `${writer.name} has closed ${JSON.stringify(closing.copy)}, and opened ${JSON.stringify(copy)}`);
  }
}
