// Answers the questions by which a storage finds the part of a syncer's user.
import type { SynclineError } from "../base/error.js";
import { atMost, isTransient } from "../protocol/requests.js";
import { baseOf } from "../document/incarnation.js";
import type { Login } from "../storage/users.js";
import { CONNECT_WAIT } from "./session.js";
import type { Session } from "./session.js";
import type { Settings } from "./syncer_options.js";

export function loginOf(
  { url: hub, formerUrls, identity, token }: Settings,
  session: Session,
): Login {
  let isTokenLate = false;
  const fetchToken = async (): Promise<string> =>
    typeof token === "function"
      ? ((await token()) ?? "")
      : token || (new URL(hub).searchParams.get("token") ?? "");
  return {
    hub,
    formerHubs: [...formerUrls],
    identity,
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
    isRejected: async () =>
      !isTokenLate &&
      session.offline(session.once("state")).then(() => session.failure?.code === 401),
    has: async (url, incarnation) => {
      let has: boolean | null = null;
      // Other requests wait for the storage, which waits for this one.
      const described = session.requests.describe(url, { repeatable: true, overtakes: true });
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
