// The parts of a hub's URL. React Native's `URL` finds no host or path in a `ws:` URL, and cannot assign one.

/** Returns `href`, `protocol`, `host` and `pathname` as a browser's `URL` has them. Throws if that does. */
export function parseHubUrl(
  url: string,
): [href: string, protocol: string, host: string, pathname: string] {
  const { href } = new URL(url);
  const [, protocol = "", host = "", pathname = ""] =
    /^(.*?:)(?:\/\/(?:[^/?#]*@)?([^/?#]*))?([^?#]*)/.exec(href)!;
  return [href, protocol, host, pathname];
}

/** The host, and a proxy's path prefix. It names the hub in a storage, and so must never change. */
export function hubOf(url: string): string {
  const [, , host, pathname] = parseHubUrl(url);
  return host + pathname.replace(/\/(sync)?$/, "");
}
