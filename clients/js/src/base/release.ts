/** The version in package.json. */
export const RELEASE = "0.7.0";
