// The tab "Access": an object's members, its rules and the hub's, and what they decide for an identity at a path.
import { SynclineError } from "@syncline/client";
import { h } from "../../dom";
import { remember, route } from "../route";
import { serialized } from "../schedule";
import { clip, identityName, identityOf, messageOf } from "../text";
import { field, table, textInput } from "../widgets/form";
import { failure, loading } from "../widgets/notice";
import { membersSection } from "./members";
import type { Description, Panel, PanelContext } from "./panel";

type List = string | string[];

interface RuleSet {
  version?: number;
  combine: string;
  rules: {
    name: string;
    effect: string;
    actions: List;
    who: List;
    path?: List;
    root?: string;
    when?: unknown;
    priority?: number;
  }[];
}

interface Check {
  identity: string;
  grant: string;
  owner: boolean;
  invited: boolean;
  member_role?: string | null;
  group_roles?: string[];
  memberships: Record<string, boolean>;
  node: string;
  exists: boolean;
  creator: string | null;
  rules_below: boolean;
  decisions: { action: string; allow: boolean; rule: string; message: string; data?: string[] }[];
}

const COMBINE: Record<string, string> = {
  "deny-overrides": "If several rules apply, a deny wins.",
  "allow-overrides": "If several rules apply, an allow wins.",
  "first-applicable": "If several rules apply, the first by priority wins.",
};

const WRITES = ["add", "change", "remove"];

const listed = (list: List = []): string => [list].flat().join(", ");
const effect = (allow: boolean): HTMLElement =>
  h("span", { class: allow ? "effect allow" : "effect deny" }, allow ? "allow" : "deny");
const code = (text: string): HTMLElement => h("code", {}, text);

function rulesTable({ version, combine, rules }: RuleSet, title: string, meaning: string): HTMLElement {
  const rows = rules.map((rule) => [
    rule.name + (rule.priority ? ` (priority ${rule.priority})` : ""),
    effect(rule.effect === "allow"),
    listed(rule.actions),
    code(listed(rule.who)),
    rule.path || rule.root ? code([rule.root, listed(rule.path)].filter(Boolean).join(": ")) : "everywhere",
    rule.when ? code(JSON.stringify(rule.when)) : "always",
  ]);
  return h(
    "div",
    {},
    h("p", { class: "soft" }, `${COMBINE[combine]} ${meaning}`),
    version === 2 && h("p", { class: "soft" }, "Version 2: the rules also apply to the members of added values."),
    table(title, ["Rule", "Effect", "Actions", "Who", "Where", "When"], rows),
  );
}

const SCOPES = {
  object: { title: "Rules", meaning: "An action that no rule allows is denied." },
  hub: { title: "Hub-wide rules", meaning: "They are evaluated before the object's rules, and can only restrict. Those that name others need the grant admin on all objects." },
};

function rulesSection({ hub, about, signal }: PanelContext, scope: keyof typeof SCOPES, warnings: string[] = []): HTMLElement {
  const { title, meaning } = SCOPES[scope];
  const note = (text: string): HTMLElement => h("p", { class: "soft" }, text);
  const content = h("div", {}, loading("Loading the rules…"));
  const loaded = (set: RuleSet): HTMLElement =>
    scope === "hub" && set.rules.length === 0 ? note(hub.hasToken ? "There are none that you may see." : "This hub has none.") : rulesTable(set, title, meaning);
  const failed = (error: unknown): HTMLElement =>
    scope === "hub" && error instanceof SynclineError && error.code === 403
      ? note("Listing them needs the grant admin. The check below applies them.")
      : failure("Cannot load the rules", error, load);
  const load = (): void => {
    void hub
      .json<RuleSet>(about.url, "rules", { query: { scope }, signal })
      .then(loaded, failed)
      .then((element) => content.replaceChildren(element));
  };
  load();
  return h("section", {}, h("h2", {}, title), ...warnings.map((text) => h("p", { class: "warning" }, text)), content);
}

function reason(rule: string, { grant }: Check): string {
  if (rule === "default") return "no rule allows it";
  if (rule === "kicked") return "the identity was kicked";
  if (rule === "grant") return grant === "none" ? "no grant covers the object" : `the token grants ${grant}`;
  return rule;
}

function checkResult(check: Check, withTokens: boolean): HTMLElement {
  const node = check.node || "the root";
  const standing = [
    check.owner ? "counts as the owner" : "is not the owner",
    check.member_role ? `is a member with the role ${check.member_role}` : check.invited && "is invited",
    ...(check.group_roles ?? []).map((role) => `has the role ${role} through a group`),
    withTokens && (check.grant === "none" ? "has no grant here" : `has the grant ${check.grant}`),
    ...Object.entries(check.memberships).map(([name, isMember]) => `${isMember ? "is in" : "is not in"} ${name}`),
  ];
  const facts = [
    `${identityName(check.identity)} ${new Intl.ListFormat("en").format(standing.filter((part) => part !== false))}.`,
    !check.exists && `There is no value at ${node}.`,
    check.creator && `${node} was created by ${identityName(check.creator)}.`,
    check.rules_below && `Replacing or removing ${node} must also pass the rules for the values below it.`,
  ];
  const rows = check.decisions.map(({ action, allow, rule, message, data = [] }) => [
    h("span", {}, action, WRITES.includes(action) && h("span", { class: "soft" }, ` at ${node}`)),
    effect(allow),
    h("span", { title: message }, reason(rule, check), ...data.map((line) => h("div", { class: "soft" }, line))),
  ]);
  return h(
    "div",
    {},
    h("p", { role: "status" }, facts.filter(Boolean).join(" ")),
    table("Decisions", ["Action", "Decision", "Decided by"], rows),
  );
}

function parseValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error('Invalid value: expected JSON, such as "text", 3 or {"done": true}.');
  }
}

function checkForm({ hub, about, signal }: PanelContext): HTMLElement {
  const start = route();
  const who = textInput(start.who, hub.syncer.identity);
  const root = textInput(start.root, "data");
  const path = textInput(start.path, "/title");
  const value = textInput("", "JSON, for add");
  const grant = h(
    "select",
    {},
    h("option", { value: "" }, "default"),
    ...["reader", "writer", "owner", "admin"].map((role) => h("option", {}, role)),
  );
  const [groups, roles] = [textInput("", "staff, interns"), textInput("", "auditor")];
  const result = h("div", {}, loading("Checking…"));

  const names = ({ value }: HTMLInputElement): string[] | undefined =>
    value.trim() ? value.trim().split(/\s*,\s*/) : undefined;
  const check = serialized(async () => {
    const identity = who.value.trim() ? identityOf(who.value.trim()) : undefined;
    const body = {
      identity,
      root: root.value || undefined,
      path: path.value,
      grant: grant.value || undefined,
      groups: names(groups),
      roles: names(roles),
    };
    try {
      const added = value.value.trim() ? { value: parseValue(value.value) } : {};
      const request = { method: "POST", body: { ...body, ...added }, signal };
      result.replaceChildren(checkResult(await hub.json<Check>(about.url, "check", request), hub.hasToken));
    } catch (error) {
      result.replaceChildren(h("p", { class: "problem", role: "alert" }, messageOf(error)));
    }
  });
  const submit = (event: Event): void => {
    event.preventDefault();
    remember({ who: who.value.trim(), root: root.value, path: path.value });
    check();
  };
  check();

  const assumed = h(
    "details",
    {},
    h("summary", {}, "Assume a token"),
    h(
      "p",
      { class: "soft" },
      "The hub does not know the token of another identity. By default it assumes no groups or roles, and the " +
        "grants in its configuration, or the grant writer if there are none.",
    ),
    h("div", { class: "fields" }, field("Grant", grant), field("Groups", groups), field("Roles", roles)),
  );
  const fields = h(
    "div",
    { class: "fields check" },
    field("Identity", who),
    field("Root", root),
    field("Path", path),
    field("Value", value),
    h("button", { class: "primary" }, "Check"),
  );
  return h(
    "section",
    {},
    h("h2", {}, "Check access"),
    h("form", { onsubmit: submit }, fields, hub.hasToken && assumed),
    result,
  );
}

function schemaSection({ schema }: Description): HTMLElement | false {
  if (schema == null) return false;
  const text = clip(JSON.stringify(schema, null, 2), 100_000);
  return h("section", {}, h("h2", {}, "Schema"), h("pre", { tabindex: 0 }, text));
}

export const accessPanel: Panel = (context) =>
  h(
    "div",
    { class: "page" },
    membersSection(context),
    rulesSection(context, "object", context.about.warnings),
    rulesSection(context, "hub"),
    checkForm(context),
    schemaSection(context.about),
  );
