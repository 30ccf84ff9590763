/** The origin of a transaction with `{ undo: false }`. By default, a `Y.UndoManager` skips it too. */
export const WITHOUT_UNDO = "syncline: without undo";
