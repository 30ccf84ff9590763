// The toolbar and the column headers. Typing in a cell does not render the table again.
import { OrderedList } from "@syncline/client";
import type { DataObject } from "@syncline/client";
import { useChildren, useConnectionState, useSyncer, useUndo } from "@syncline/client/react";
import { useMemo, useState } from "react";
import { arranger, COLUMNS } from "./model";
import type { Column, Item, Sort, Stock } from "./model";
import { VisibleRows } from "./rows";

export function Table({ object }: { object: DataObject<Stock> }) {
  const [filter, setFilter] = useState("");
  const [sort, setSort] = useState<Sort>(null);
  const isOnline = useConnectionState(useSyncer()) === "connected";
  const rows = useMemo(() => new OrderedList<Item>(object.value, "rows"), [object]);
  const ids = useChildren(rows);
  const arrange = useMemo(() => arranger(rows, filter, sort), [rows, filter, sort]);
  const shown = useMemo(() => arrange(ids), [arrange, ids]);

  const sortBy = (column: Column) => {
    if (sort?.column !== column) setSort({ column, direction: "ascending" });
    else setSort(sort.direction === "ascending" ? { column, direction: "descending" } : null);
  };
  return (
    <>
      <header>
        <h1>Stock</h1>
        <span role="status">{shown.length} of {ids.length} rows{isOnline || ", offline"}</span>
        <input type="search" aria-label="Filter" placeholder="Filter" onChange={({ target }) => setFilter(target.value)} />
        <UndoButtons object={object} />
      </header>
      <div role="table" aria-label="Stock">
        <div role="rowgroup" className="head">
          <div role="row">
            <span role="columnheader" aria-label="Order" />
            {COLUMNS.map((column) => (
              <span key={column} role="columnheader" aria-sort={sort?.column === column ? sort.direction : undefined}>
                <button onClick={() => sortBy(column)}>{column}</button>
              </span>
            ))}
          </div>
        </div>
        {/* A new key scrolls to the top. */}
        <VisibleRows key={JSON.stringify([filter, sort])} rows={rows} ids={shown} canDrag={!sort} />
      </div>
    </>
  );
}

function UndoButtons({ object }: { object: DataObject<Stock> }) {
  const { canUndo, canRedo, undo, redo } = useUndo(object);
  return (
    <>
      <button disabled={!canUndo} onClick={undo}>Undo</button>
      <button disabled={!canRedo} onClick={redo}>Redo</button>
    </>
  );
}
