// The edits that the hub has rejected. The client has undone them, and keeps them until the user decides.
import type { DataObject, RejectedEdit } from "@syncline/client";
import { useCallback, useEffect, useState } from "react";
import { syncer } from "./model";
import type { Board } from "./model";

interface Props {
  /** The open board. Only its edits can be tried again. */
  board: DataObject<Board> | null | undefined;
  onError: (error: Error) => void;
}

export function RejectedEdits({ board, onError }: Props) {
  const [edits, setEdits] = useState<RejectedEdit[]>([]);
  const load = useCallback(() => void syncer.rejected().then(setEdits, onError), [onError]);
  useEffect(() => {
    load(); // those from before a reload
    return board?.on("rejected", load);
  }, [board, load]);

  const discard = (edit: RejectedEdit) => {
    syncer.discard(edit);
    load();
  };
  return edits.map((edit) => (
    <p role="alert" key={`${edit.url} ${edit.id}`}>
      Your change was undone ({edit.error.rule || edit.error.message}).
      <span>
        {edit.url === board?.url && <button onClick={() => syncer.resume(edit).catch(onError).then(load)}>Try again</button>}{" "}
        <button onClick={() => discard(edit)}>Discard</button>
      </span>
    </p>
  ));
}
