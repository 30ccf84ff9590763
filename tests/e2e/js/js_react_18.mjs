// js_react.mjs with React 18.
import process from "node:process";

process.env.SYNCLINE_REACT = "18";
await import("./js_react.mjs");
