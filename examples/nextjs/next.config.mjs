export default {
  reactCompiler: { panicThreshold: "all_errors" },
  // With this, Next.js hides a page that the user leaves in an <Activity>, which keeps its state.
  cacheComponents: true,
  partialPrefetching: true,
  turbopack: { root: import.meta.dirname },
};
