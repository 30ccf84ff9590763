// Gives Node 18 the global `crypto`. Import it before a package that needs that, such as Yjs 14.
import { webcrypto } from "node:crypto";

globalThis.crypto ??= webcrypto;
