// Module hooks that give a test and the client one React: the one that the URL `from` resolves.
let from;

export const initialize = (url) => void (from = url);

export const resolve = (specifier, context, next) => next(specifier, /^(react|react-dom|@syncline\/client)(\/|$)/.test(specifier) ? { ...context, parentURL: from } : context);
