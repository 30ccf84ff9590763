// What the tabs of an object have in common.
import type { SynclineError } from "@syncline/client";
import type { LiveContent } from "../content/live_content";
import { ANONYMOUS, signIn } from "../hub";
import type { Hub } from "../hub";
import { identityName } from "../text";
import { button } from "../widgets/form";

/** The reply to `describe`, as far as the inspector uses it. */
export interface Description {
  url: string;
  owner: string;
  access: unknown;
  parent: string | null;
  epoch: number;
  durable: boolean;
  schema: unknown;
  min_app_version?: number;
  created_ms: number;
  invited: string[];
  /** Missing if an older hub of the cluster serves the object. */
  members?: { identity: string; role: string | null }[];
  /** Null without the right to administer. */
  kicked?: { identity: string; reason: string }[] | null;
  bytes: number;
  /** Null if the caller may not know. */
  files?: number | null;
  file_bytes?: number | null;
  roots: Record<string, string>;
  warnings?: string[];
}

export interface PanelContext {
  hub: Hub;
  about: Description;
  /** The denial, if the caller may read the object but not subscribe to it. */
  live: LiveContent | SynclineError;
  /** Aborts when the panel is replaced. */
  signal: AbortSignal;
}

export type Panel = (context: PanelContext) => HTMLElement;

/** On a hub without authentication, a button that switches to an identity that owns the object. */
export function actAsOwner({ hub, about }: PanelContext): HTMLElement | false {
  const { identity } = hub.syncer;
  const isOwned = about.owner !== "" && about.owner !== ANONYMOUS;
  // There, every named identity counts as the owner of an object that has none.
  const owner = isOwned ? about.owner : identity === ANONYMOUS ? "hyperty://local/inspector" : identity;
  return (
    !hub.hasToken && owner !== identity && button(`Act as ${identityName(owner)}`, () => signIn({ identity: owner }))
  );
}
