// Emscripten generates core.js.
import type { Core } from "./platform.js";

export default function loadCore(): Promise<Core>;
