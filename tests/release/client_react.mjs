// A loader that gives a release check the React which the client resolves in this checkout. The examples have another.
const parentURL = new URL("../../clients/js/package.json", import.meta.url).href;

export const resolve = (specifier, context, next) => next(specifier, /^react(-test-renderer)?$/.test(specifier) ? { ...context, parentURL } : context);
