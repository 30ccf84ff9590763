// The page's state in the URL's fragment, so that every view has a link. Browsers do not send it.

const FIELDS = ["view", "q", "find", "sort", "object", "tab", "at", "who", "root", "path"] as const;

/** A missing field is "". */
export type Route = Record<(typeof FIELDS)[number], string>;

const listeners: (() => void)[] = [];

export function route(): Route {
  const fragment = new URLSearchParams(location.hash.slice(1));
  return Object.fromEntries(FIELDS.map((field) => [field, fragment.get(field) ?? ""])) as Route;
}

/** The fields that say what the list of objects shows. */
export function listRoute(): Partial<Route> {
  const { q, find, sort } = route();
  return { q, find, sort };
}

/** The link to a route that has only these fields. */
export function link(to: Partial<Route>): string {
  const encode = (text: string): string => encodeURIComponent(text).replaceAll("%2F", "/").replaceAll("%3A", ":");
  return `#${FIELDS.flatMap((field) => (to[field] ? `${field}=${encode(to[field])}` : [])).join("&")}`;
}

/** Changes some fields, as a new entry of the browser's history. */
export function navigate(changes: Partial<Route>): void {
  location.hash = link({ ...route(), ...changes });
}

/** Records fields that the page already shows. It adds no history entry and calls no listener. */
export function remember(changes: Partial<Route>): void {
  history.replaceState(null, "", link({ ...route(), ...changes }));
}

/** Calls `listener` now, and after each navigation. */
export function onRoute(listener: () => void): void {
  listeners.push(listener);
  listener();
}

window.addEventListener("hashchange", () => listeners.forEach((listener) => listener()));
