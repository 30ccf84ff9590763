// Seeded work of two users on a spreadsheet and a drawing, as the whole values that each of them assigns.
import assert from "node:assert/strict";
import { Chance } from "../property/support.mjs";

const STEPS_MAX = 5;
const range = (length, make) => Array.from({ length }, (_, n) => make(n));
const textOf = (point) => Object.values(point).join();

/** One user's copy of a sheet. Rows and columns have names, which the assigned values lack. */
class Sheet {
  /** The texts that the user has typed, by "ROW COLUMN". */
  typed = new Map();
  #names = 0;

  /** `isSparse`: most cells are blank. A blank row or column is only appended, since its place among others is ambiguous. */
  constructor(user, chance, { rows, columns, cells, isSparse }) {
    Object.assign(this, { user, chance, isSparse, rows: [...rows], columns: [...columns], cells });
  }

  get value() {
    return this.rows.map((row) => this.columns.map((column) => this.#text(row, column)));
  }

  #text(row, column) {
    return this.typed.get(`${row} ${column}`) ?? this.cells.get(`${row} ${column}`) ?? "";
  }

  #name() {
    return `${this.user}${++this.#names}`;
  }

  #type(row, column) {
    this.typed.set(`${row} ${column}`, this.#name());
  }

  #insertInto(names, mayBeInside) {
    const name = this.#name();
    names.splice(mayBeInside ? this.chance.from(0, names.length) : names.length, 0, name);
    return name;
  }

  editCell() {
    this.#type(this.chance.pick(this.rows), this.chance.pick(this.columns));
  }

  fillColumn() {
    const column = this.chance.pick(this.columns);
    for (const row of this.rows) this.#type(row, column);
  }

  addColumn() {
    const column = this.#insertInto(this.columns, !this.isSparse);
    if (!this.isSparse) for (const row of this.rows) this.#type(row, column);
  }

  addRow() {
    const row = this.#insertInto(this.rows, !this.isSparse);
    if (!this.isSparse) for (const column of this.columns) this.#type(row, column);
  }

  removeColumn() {
    if (!this.isSparse && this.columns.length > 3) this.columns.splice(this.chance.below(this.columns.length), 1);
  }

  removeRow() {
    const at = this.chance.below(this.rows.length);
    if (this.rows.length > 1 && this.value[at].some(Boolean)) this.rows.splice(at, 1);
  }
}

function spreadsheet(chance) {
  const [rows, columns] = [range(chance.from(2, 20), (n) => `r${n}`), range(chance.from(3, 6), (n) => `c${n}`)];
  const isSparse = chance.chance(0.5);
  const filled = rows.flatMap((row) => columns.map((column) => `${row} ${column}`)).filter(() => !isSparse || chance.chance(0.2));
  const start = { rows, columns, isSparse, cells: new Map(filled.map((cell) => [cell, cell])) };
  const sheets = ["a", "b"].map((user) => new Sheet(user, chance, start));
  const before = sheets[0].value;
  const operations = ["editCell", "editCell", "fillColumn", "addColumn", "addRow", "removeColumn"];
  // The second user's edit of a row that the first has removed would be rejected.
  const [first, second] = sheets.map((sheet, user) => range(chance.from(1, STEPS_MAX), () => {
    sheet[chance.pick(user === 0 ? operations : [...operations, "removeRow"])]();
    return sheet.value;
  }));
  function check(result) {
    assert.equal(result.length, sheets[0].rows.length + sheets[1].rows.length - rows.length, "the number of rows");
    const texts = result.flat().filter(Boolean);
    assert.equal(new Set(texts).size, texts.length, "a cell has doubled");
    for (const [own, other] of [sheets, [...sheets].reverse()]) {
      const stays = (name, kind) => own[kind].includes(name) && (!start[kind].includes(name) || other[kind].includes(name));
      for (const [cell, text] of own.typed) {
        const [row, column] = cell.split(" ");
        if (stays(row, "rows") && stays(column, "columns") && !other.typed.has(cell))
          assert.ok(texts.includes(text), `${text} is lost from ${cell}`);
      }
    }
  }
  // Both remove one blank, and the first user's new blanks look like its move.
  const mayReport = isSparse && [...sheets[0].typed.keys()].some((cell) => sheets[1].typed.has(cell));
  return { before, first, second, check, mayReport };
}

function drawing(chance) {
  const point = chance.pick([(x, y) => [x, y], (x, y) => ({ x, y })]);
  let coordinate = 0;
  const newPoint = () => point((coordinate += 1000), chance.below(1000));
  const dragged = (points) => {
    const [right, down] = [chance.from(1, 99) + 0.5 ** chance.from(1, 9), chance.pick([0, chance.from(1, 99)])];
    return points.map(Object.values).map(([x, y]) => point(x + right, y + down));
  };
  const before = [{ id: "line", points: range(chance.from(2, 20), newPoint) }, { id: "area", rings: [range(chance.from(3, 8), newPoint)] }];
  let corners = before[1].rings[0].length;
  const [first, second] = range(2, () => {
    let [{ points }, { rings: [ring] }] = before;
    return range(chance.from(1, STEPS_MAX), () => {
      const operation = chance.pick(["drag the line", "drag the area", "add a corner"]);
      if (operation === "drag the line") points = dragged(points);
      else if (operation === "drag the area") ring = dragged(ring);
      else {
        ring = [...ring];
        ring.splice(chance.from(0, ring.length), 0, newPoint());
        ++corners;
      }
      return [{ id: "line", points }, { id: "area", rings: [ring] }];
    });
  });
  function check([line, area]) {
    assert.equal(line.points.length, before[0].points.length, "the length of the line");
    assert.deepEqual(area.rings.map((ring) => ring.length), [corners], "the corners of each ring");
    const drawn = new Set([first, second].flatMap((values) => values.at(-1).flatMap((shape) => shape.points ?? shape.rings[0])).map(textOf));
    for (const one of [...line.points, ...area.rings[0]]) assert.ok(drawn.has(textOf(one)), `neither user has drawn ${textOf(one)}`);
  }
  return { before, first, second, check };
}

/** Returns the value `before`, the values that the `first` and the `second` user assign, and `check(result)`. */
export function randomWork(seed) {
  return { name: `seed ${seed}`, ...(seed % 3 === 0 ? drawing : spreadsheet)(new Chance(seed)) };
}
