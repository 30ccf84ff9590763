// The edits that the hub has rejected. The client has undone them, and keeps them until the user decides.
import type { RejectedEdit } from "@syncline/client";
import { useSyncStatus } from "@syncline/client/react";
import { useEffect, useState } from "react";
import { syncer } from "./model";

const OUTCOMES = { edit: "Your change was undone", file: "Your photo was not saved", deletion: "The board was not deleted" };

export function RejectedEdits({ onError }: { onError: (error: Error) => void }) {
  const [edits, setEdits] = useState<RejectedEdit[]>([]);
  const status = useSyncStatus(syncer); // it changes when any tab resumes or discards an edit
  useEffect(() => {
    const load = () => void syncer.rejected().then(setEdits, onError);
    load();
    return syncer.on("rejected", load);
  }, [status, onError]);
  return edits.map((edit) => (
    <p role="alert" key={`${edit.url} ${edit.id}`}>
      {OUTCOMES[edit.kind ?? "edit"]} ({edit.error.rule === "default" ? "you have no permission" : edit.error.rule || edit.error.message}).
      <span><button onClick={() => syncer.resume(edit).catch(onError)}>Try again</button> <button onClick={() => syncer.discard(edit)}>Discard</button></span>
    </p>
  ));
}
