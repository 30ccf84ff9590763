// The members of an object, and the questions about rights that only the hub can answer.
import type { ConnectionState } from "./connection.js";

export type Member = {
  /** Or "group:NAME". */
  identity: string;
  /** Null for an identity that was invited without a role. */
  role: string | null;
};

export type Kick = { identity: string; reason: string };

/** The result of `Syncer.members`. */
export type ObjectMembers = {
  /** The owner is among them only if it was invited too. */
  members: Member[];
  /** Null without the right `administer`. */
  kicked: Kick[] | null;
};

/** See the methods of `Syncer`. */
export interface RightsQueries {
  readonly state: ConnectionState;
  on(name: "state", listener: () => void): () => void;
  members(url: string): Promise<ObjectMembers>;
  can(url: string, action: string, path?: string): Promise<boolean>;
}
