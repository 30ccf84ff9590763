// What the rows of several protocols have in common. README.md explains the fields.
import { identity } from "./hub.mjs";

export const READ = { needs: ["read"] };
export const MANAGE = { needs: ["manage"] };
export const CREATE = { needs: ["create", "items"], costs: ["creates", "bytes"], leaves: ["new"] };
export const EDIT = { needs: ["items"], costs: ["updates", "bytes"] };
export const IMPORT = { ...EDIT, prepare: (cell) => cell.makeUpdate() };
export const UPDATE = { ...IMPORT, waits: true };
export const UPLOAD = { needs: ["write"], costs: ["bytes"], waits: true };
export const DOWNLOAD = { ...READ, prepare: (cell) => cell.addFile() };
export const DELETE_FILE = { ...DOWNLOAD, needs: ["write"] };
export const LIST_FILES = { needs: ["manage", "all paths"] };
export const HISTORY = { needs: ["history", "all paths"] };
export const NAME = { needs: [...HISTORY.needs, "write"] };
export const REVERT = { needs: [...HISTORY.needs, "items"], costs: ["updates"], leaves: ["old"], prepare: (cell) => cell.addVersion() };
export const REMOVE_MEMBER = { ...MANAGE, prepare: (cell) => cell.setRole(identity("dora"), "editor") };
export const LEAVE = { needs: ["read"], prepare: (cell) => cell.setRole(cell.identity, "editor") };
export const MIGRATE = { ...EDIT, needs: ["manage", "all paths", "items"] };
export const USAGE = { needs: ["manage", "all paths"] };
export const ERASE_HISTORY = { ...MANAGE, rewrites: true, prepare: (cell) => cell.addVersion() };
export const REWRITE = { needs: ["operator"], rewrites: true };
// It names no object that could be missing for this token.
export const LIST_ALL = { needs: ["operator"], instead: { "token for other objects": "403" } };
export const ACCEPT = { needs: ["offer"], prepare: (cell) => cell.offer() };
export const EVENT = { needs: ["send"] };
export const EXECUTE = { ...EVENT, prepare: (cell) => cell.serveMethod() };
export const GRANT = { needs: ["grant"] };
