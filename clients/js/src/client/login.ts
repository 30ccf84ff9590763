// Answers the questions by which a storage finds the part of a syncer's user.
import { SynclineError } from "../base/error.js";
import { parseHubUrl } from "../base/hub_url.js";
import type { MessageOf } from "../protocol/codec.js";
import type { Description } from "../protocol/description.js";
import { atMost, isTransient } from "../protocol/requests.js";
import { baseOf } from "../document/incarnation.js";
import type { Login } from "../storage/users.js";
import type { Session } from "./subscription.js";

/** Milliseconds that a connection attempt, or its token, may delay an object that the storage could open. */
export const CONNECT_WAIT = 3000;

/** The WebSocket URL of a hub: `/sync` if no path is given, and ws(s) for http(s). */
export function endpoint(text: string): string {
  try {
    const [href, , , pathname] = parseHubUrl(text.replace(/^http/, "ws"));
    return pathname.length > 1 ? href : href.replace(/(\/\/[^/?#]*)\/?/, "$1/sync");
  } catch {
    throw new SynclineError(400, "malformed", `invalid hub URL "${text}": expected ws://HOST:PORT`);
  }
}

/** `isUnauthorized` resolves when the next connection attempt has ended, to whether that was with 401. */
export function loginOf(
  user: Pick<Login, "hub" | "formerHubs" | "identity">,
  token: string | (() => string | Promise<string>),
  session: Session,
  isUnauthorized: () => Promise<boolean>,
): Login {
  let isTokenLate = false;
  const fetchToken = async (): Promise<string> =>
    typeof token === "function"
      ? ((await token()) ?? "")
      : token || (new URL(user.hub).searchParams.get("token") ?? "");
  return {
    ...user,
    usesTokens: token !== "",
    token: async () => {
      let fetched: string | null = null;
      const fetching = fetchToken().then((given) => (fetched = given));
      isTokenLate = true;
      await atMost(
        CONNECT_WAIT,
        fetching.finally(() => (isTokenLate = false)),
      );
      return fetched;
    },
    isRejected: async () => !isTokenLate && isUnauthorized(),
    has: async (url, incarnation) => {
      let has: boolean | null = null;
      // Other requests wait for the storage, which waits for this one.
      const described = session.requests
        .send({ type: "describe", url }, { repeatable: true, overtakes: true })
        .then((answer) => (answer as MessageOf<"value">).value as Description);
      await session.offline(
        described.then(
          (found) => (has = baseOf(found.incarnation) === baseOf(incarnation)),
          (error: SynclineError) => (has = isTransient(error) || error.code === 401 ? null : false),
        ),
      );
      return has;
    },
  };
}
