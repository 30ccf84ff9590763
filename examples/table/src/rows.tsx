// The rows that are scrolled into view. Only those have elements.
import { useInput, useNodeValue } from "@syncline/client/react";
import { memo, useState } from "react";
import type { DragEvent } from "react";
import { COLUMNS } from "./model";
import type { Column, Item, Rows } from "./model";

const ROW_PIXELS = 32;
const ROWS_IN_VIEW = 18;
/** Further rows on each side, for scrolling and the Tab key. */
const MARGIN = 10;
const DRAG_TYPE = "application/x-row-id";

export function VisibleRows({ rows, ids, canDrag }: { rows: Rows; ids: string[]; canDrag: boolean }) {
  const [top, setTop] = useState(0);
  const first = Math.max(0, Math.min(top, ids.length) - MARGIN);
  return (
    <div
      role="rowgroup"
      style={{ height: ROWS_IN_VIEW * ROW_PIXELS }}
      onScroll={({ currentTarget }) => setTop(Math.floor(currentTarget.scrollTop / ROW_PIXELS))}
    >
      <div style={{ height: ids.length * ROW_PIXELS, paddingTop: first * ROW_PIXELS }}>
        {ids.slice(first, top + ROWS_IN_VIEW + MARGIN).map((id) => <Row key={id} rows={rows} id={id} canDrag={canDrag} />)}
      </div>
    </div>
  );
}

const Row = memo(function Row({ rows, id, canDrag }: { rows: Rows; id: string; canDrag: boolean }) {
  const item = useNodeValue(rows, id);
  const drag = (event: DragEvent) => event.dataTransfer.setData(DRAG_TYPE, id);
  const allowDrop = (event: DragEvent) => event.dataTransfer.types.includes(DRAG_TYPE) && event.preventDefault();
  const drop = (event: DragEvent) => {
    const dragged = event.dataTransfer.getData(DRAG_TYPE);
    // Another user may have removed it meanwhile.
    if (rows.indexOf(dragged) >= 0) rows.move(dragged, rows.indexOf(id));
  };
  return (
    <div role="row" style={{ height: ROW_PIXELS }} onDragEnter={allowDrop} onDragOver={allowDrop} onDrop={drop}>
      <span role="cell" className="handle" title="Drag" draggable={canDrag} onDragStart={drag}>≡</span>
      {COLUMNS.map((column) => <Cell key={column} item={item} column={column} />)}
      <span role="cell"><button aria-label={`Remove ${item?.name}`} onClick={() => rows.delete(id)}>×</button></span>
    </div>
  );
});

function Cell({ item, column }: { item: Item | undefined; column: Column }) {
  // A note is prose, so concurrent typing merges. Of two names or cities, one wins.
  const ref = useInput(item, column, { merge: column === "note" });
  return <span role="cell"><input aria-label={column} ref={ref} /></span>;
}
