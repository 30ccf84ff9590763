// @ts-check
// The median. It is JavaScript because run.mjs, which is not compiled, uses it too.

/**
 * Returns the middle value, or the larger of the two middle values.
 * @param {number[]} values
 */
export const median = (values) => [...values].sort((a, b) => a - b)[values.length >> 1];
