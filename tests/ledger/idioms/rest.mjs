// The ways to write through REST.
import { byIndex, fromCopy, valueAfter } from "./idiom.mjs";

export const IDIOMS = {
  any: {
    "PUT the value": ({ put, path, next }) => put(path, next),
    "PUT the top member": (edit) => edit.put(edit.path.slice(0, 1), valueAfter(edit, 1)),
    "PUT the board": ({ put, after }) => put([], after),
    "PUT with If-Match": fromCopy(({ put, after, etag }) => put([], after, { headers: { "If-Match": etag } })),
    "edit with a base": fromCopy(({ edit, base, after }) => edit({ op: "set", pointer: "", base, value: after })),
    "edit with a test": async ({ edit, pointer, next }) => {
      const [value] = JSON.parse((await edit({ op: "get", pointer: pointer() })).bytes).results;
      await edit({ op: "test", pointer: pointer(), ...(value !== null && { value }) }, { op: "set", pointer: pointer(), value: next });
    },
  },
  both: {
    "PUT the board": ({ put, after }) => put([], after),
    "PUT the common parent": (edit) => edit.put(edit.path, valueAfter(edit, edit.path.length)),
  },
  "move to the archive": { "PUT the board": ({ put, after }) => put([], after) },
  "set cell": { "PUT the element": byIndex(({ put, path, index, element }) => put([...path, index], element)) },
  append: { "PUT at -": ({ put, path, element }) => put([...path, "-"], element) },
  insert: { "edit with add": ({ edit, pointer, index, element }) => edit({ op: "add", pointer: pointer(index), value: element }) },
  move: { "JSON Patch": ({ patch, path, index, to }) => patch(path, "json", [{ op: "move", from: `/${index}`, path: `/${to}` }]) },
  remove: { DELETE: ({ remove, path, index }) => remove([...path, index]) },
  put: {
    "PUT the member": ({ put, path, name }) => put([...path, name], name),
    "merge patch": ({ patch, path, name }) => patch(path, "merge", { [name]: name }),
  },
  delete: {
    DELETE: ({ remove, path, name }) => remove([...path, name]),
    "merge patch": ({ patch, path, name }) => patch(path, "merge", { [name]: null }),
  },
  "create text": { "PUT as=text": ({ put, path, next }) => put(path, next, { query: "?as=text" }) },
  drop: { DELETE: ({ remove, path }) => remove(path) },
  overwrite: { "PUT as=replace": ({ put, path, next }) => put(path, next, { query: "?as=replace" }) },
};
