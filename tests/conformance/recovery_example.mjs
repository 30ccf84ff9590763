// Writes a case of recoveries.json in the three lines that docs/internals/recovery.md shows.
const show = (value) => JSON.stringify(value).replace(/"(\w+)":/g, "$1: ").replaceAll(",", ", ");

const showOperation = ([operation, pointer, ...value]) => [operation, pointer, ...value.map(show)].join(" ");
const showEdit = (edit) => (typeof edit === "string" ? edit : `(${edit.map(showOperation).join(", ")})`);

function showStep({ edit, deny, ...other }) {
  if (edit) return showEdit(edit);
  if (deny) return `deny ${deny.join(" ")}`;
  return Object.entries(other).map(([name, value]) => (value === true ? name : `${name} ${show(value)}`));
}

export function exampleOf({ initial, schema, seen, queued, hub, content, rejected }) {
  const reports = rejected.map(({ reason }) => reason).join(", ") || "none";
  return [
    `writer  ${show(initial)}${seen ? `, receives ${showEdit(seen)}` : ""}, queues ${queued.map(showEdit).join(" ")}`,
    `hub     ${hub.map(showStep).join(", ")}${schema ? `, under the schema ${show(schema)}` : ""}`,
    `result  ${show(content)}, reports: ${reports}`,
  ].join("\n");
}
