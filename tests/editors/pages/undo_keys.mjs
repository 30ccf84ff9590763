// Gives Ctrl-Z and Ctrl-Y to a Y.UndoManager, for the editors whose bindings do not.
export function onUndoKeys(element, undoManager) {
  const onKey = (event) => {
    const action = event.ctrlKey && { z: "undo", y: "redo" }[event.key];
    if (!action) return;
    event.preventDefault();
    event.stopPropagation();
    undoManager[action]();
  };
  element.addEventListener("keydown", onKey, { capture: true });
}
