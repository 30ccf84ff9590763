// The profiles, and how a seed draws the setup of its run from one.
//
// A run uses only a few of the writers, members and features, so that its edits meet. Each writer and
// feature has the probability with which a run has it. A member that is listed twice is drawn twice as often.
import { Chance } from "../property/support.mjs";
import { LAYOUT, RETIRED, WITH_RECORDS } from "./board.mjs";

const ALL_MEMBERS = Object.keys(LAYOUT.members).filter((name) => name !== "archive" && !LAYOUT.members[name].versioned);
/** Every profile draws these, beside its JavaScript writers. */
const WRITERS = { cat: ["cpp", 0.4], eve: ["cpp without a file", 0.35], pam: ["python", 0.4], rest: ["rest", 0.3] };
const FEATURES = { presence: 0.9, "two places": 0.7, files: 0.2 };

export const PROFILES = {
  writes: {
    steps: 40,
    writers: { ann: ["javascript", 0.6], bob: ["javascript", 0.3], ...WRITERS, dan: ["cpp", 0.2], pia: ["python", 0.2], yjs: ["yjs", 0.35] },
    features: { ...FEATURES, offline: 0.25, undo: 0.3, revert: 0.25, compaction: 0.25, restarts: 0.25, "hub restarts": 0.05, schema: 0.2, rules: 0.2, resuming: 0.4 },
    members: [...ALL_MEMBERS, "cards", "cards", "cards", "rows", "rows", "shapes", "cells", "outline"],
  },
  partial: {
    steps: 50,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.3], bob: ["javascript", 0.3], ...WRITERS },
    features: { ...FEATURES, "hidden paths": 1, offline: 0.4, undo: 0.3, compaction: 0.4, restarts: 0.4, "hub restarts": 0.1 },
    members: [...ALL_MEMBERS, "point", "point", "point", "cards", "cards", "cards", "cards"],
  },
  recovery: {
    steps: 60,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.6], bob: ["javascript", 0.5], ...WRITERS },
    features: { ...FEATURES, offline: 0.7, undo: 0.5, compaction: 0.5, restarts: 0.4, reloads: 0.5, "hub restarts": 0.05, schema: 0.6, rules: 0.4, restore: 0.15, resuming: 0.4, "short logs": 0.3 },
    members: [...ALL_MEMBERS, "point", "point", "point", "point", "tags", "tags", "cards", "cards"],
  },
  core: {
    steps: 60,
    writers: { ann: ["javascript", 0.8], bob: ["javascript", 0.5], ...WRITERS },
    features: { ...FEATURES, "strict lists": 1, stalls: 1, defaults: 0.4, offline: 0.5, reloads: 0.6, restarts: 0.4, undo: 0.3, compaction: 0.2, "hub restarts": 0.05, schema: 0.25, rules: 0.25, resuming: 0.4 },
    members: [...ALL_MEMBERS.filter((name) => name !== "shapes"), "cards", "cards", "queue", "outline", "extras", "extras", "index", "memo", "likes", "guests"],
  },
  leaving: {
    steps: 60,
    writers: { ann: ["javascript", 0.7], bob: ["javascript", 0.4], cat: ["cpp", 0.7], eve: ["cpp without a file", 0.3], pam: ["python", 0.5], cid: ["c", 0.5] },
    features: { "two places": 1, exceptions: 1, leaving: 1, "strict lists": 1, stalls: 0.5, offline: 0.6, restarts: 0.4, undo: 0.5, compaction: 0.2, schema: 0.2, rules: 0.2, resuming: 0.3 },
    members: ALL_MEMBERS.filter((name) => name !== "shapes"),
  },
  defaults: {
    steps: 25,
    writers: { ann: ["javascript", 0.8], bob: ["javascript", 0.5], ...WRITERS },
    features: { "strict lists": 1, stalls: 1, defaults: 1, "only defaults": 1, offline: 0.5, restarts: 0.4 },
    members: ["extras", "index", "memo"],
  },
  releases: {
    steps: 60,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.3], bob: ["javascript", 0.3], ...WRITERS, cat: ["cpp", 0.6], pam: ["python", 0.6], cid: ["c", 0.4] },
    features: { ...FEATURES, releases: 1, "minimum versions": 0.6, kills: 0.5, stalls: 0.7, offline: 0.8, reloads: 0.4, restarts: 0.4, undo: 0.2, compaction: 0.2, "hub restarts": 0.2, schema: 0.2, resuming: 0.3, "old records": 0.5, rules: 0.4 },
    members: ALL_MEMBERS,
  },
  members: {
    steps: 50,
    writers: { ann: ["javascript", 0.8], bob: ["javascript", 0.3], ...WRITERS, cat: ["cpp", 0.6], pam: ["python", 0.6] },
    features: { ...FEATURES, roles: 1, "partial reverts": 0.7, stalls: 0.5, offline: 0.8, restarts: 0.4, compaction: 0.2, "hub restarts": 0.2 },
    members: ALL_MEMBERS,
  },
  restores: {
    steps: 60,
    writers: { ann: ["javascript", 0.8], bob: ["javascript", 0.3], ...WRITERS, cat: ["cpp", 0.6], pam: ["python", 0.6], yjs: ["yjs", 0.2] },
    features: { ...FEATURES, "object restores": 1, erasure: 0.4, kills: 0.5, stalls: 0.5, offline: 0.8, restarts: 0.4, compaction: 0.4, "hub restarts": 0.2, "closed copies": 0.4 },
    // An assignment of two places can make a row unrecognisable, for which the model has no excuse.
    members: ALL_MEMBERS.filter((name) => name !== "rows"),
  },
  sign_outs: {
    steps: 40,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.5], ...WRITERS, cat: ["cpp", 0.5], pam: ["python", 0.5], cid: ["c", 0.5] },
    features: { "two places": 0.5, "sign-outs": 1, stalls: 0.5, offline: 0.8, reloads: 0.4, restarts: 0.4, undo: 0.2, compaction: 0.2, schema: 0.2, rules: 0.2, resuming: 0.3, "closed copies": 0.5 },
    members: ALL_MEMBERS,
  },
  lost_objects: {
    steps: 40,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.4], bob: ["javascript", 0.5], cat: ["cpp", 0.5], pam: ["python", 0.5], cid: ["c", 0.5] },
    features: { "two places": 0.5, "lost objects": 1, "owner's copy": 0.4, stalls: 0.5, offline: 0.8, restarts: 0.4, "closed copies": 0.5 },
    members: ALL_MEMBERS,
  },
  stuck: {
    steps: 60,
    writers: { ann: ["javascript", 1], ann2: ["second tab", 0.8], bob: ["javascript", 0.3], ...WRITERS },
    features: { ...FEATURES, "blocked tabs": 0.6, "lost grants": 0.6, "silent links": 0.6, "silent links of programs": 0.1, "closed copies": 0.4, offline: 0.8, reloads: 0.4, restarts: 0.4, compaction: 0.4, schema: 0.3, rules: 0.3, resuming: 0.3 },
    members: ALL_MEMBERS,
  },
  tenants: {
    steps: 50,
    writers: { ann: ["javascript", 0.7], bob: ["javascript", 0.3], ...WRITERS, cid: ["c", 0.3], yjs: ["yjs", 0.5] },
    features: { "two places": 0.7, presence: 0.5, "full tenants": 1, stalls: 0.4, offline: 0.6, restarts: 0.4, undo: 0.3, compaction: 0.2, "hub restarts": 0.1, schema: 0.2, rules: 0.2 },
    members: ALL_MEMBERS,
  },
  devices: {
    steps: 60,
    writers: { ann: ["javascript", 0.3], ...WRITERS, cat: ["cpp", 1], pam: ["python", 0.6], cid: ["c", 0.7] },
    features: { ...FEATURES, "device options": 1, "closed copies": 1, stalls: 0.8, offline: 0.7, restarts: 0.4, undo: 0.3, compaction: 0.2, "hub restarts": 0.05, schema: 0.3, rules: 0.3, resuming: 0.3 },
    members: [...ALL_MEMBERS, "point", "point", "point", "title", "cards"],
  },
};

/** The members on which a feature acts. */
const MEMBERS_OF = { schema: ["title", "point", "point", "tags", "seats"], rules: ["budget", "budget", "cards", "rows", "rows"], defaults: ["extras", "index", "memo"], "old records": WITH_RECORDS };

/** `without` lists the kinds of writer to leave out. */
export function setupOf(profile, seed, without = []) {
  const chance = new Chance(-seed);
  const available = Object.entries(profile.writers).filter(([, [kind]]) => !without.includes(kind.split(" ")[0]));
  let writers = [];
  while (writers.length < 2) writers = available.filter(([, [, probability]]) => chance.chance(probability));
  const features = Object.keys(profile.features).filter((name) => chance.chance(profile.features[name]));
  const members = [
    ...Array.from({ length: chance.from(1, 3) }, () => chance.pick(profile.members)),
    ...features.filter((name) => name in MEMBERS_OF).map((name) => chance.pick(MEMBERS_OF[name])),
    ...(features.includes("releases") ? ["price", "cost", "draft", chance.pick(RETIRED), chance.pick(RETIRED)] : []),
  ];
  return { seed, features, members, steps: profile.steps, writers: Object.fromEntries(writers.map(([name, [kind]]) => [name, kind])) };
}
