// Yjs's ES module, for format.cts. A `require` of the package itself gets its CommonJS build.
export * from "yjs";
