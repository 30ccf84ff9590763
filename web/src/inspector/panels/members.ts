// The part of the tab "Access" that lists members and kicks, and changes a member's role.
import { h } from "../../dom";
import { identityName } from "../text";
import { openDialog } from "../widgets/dialog";
import { button, field, table, textInput } from "../widgets/form";
import { actAsOwner } from "./panel";
import type { PanelContext } from "./panel";

const note = (text: string): HTMLElement => h("p", { class: "soft" }, text);

function changeRoleButton({ hub, about }: PanelContext, identity: string, role: string | null): HTMLElement {
  const title = `Change role of ${identityName(identity)}`;
  const id = `role-${identity}`;
  const open = (): void => {
    const input = textInput(role ?? "");
    openDialog({
      title,
      body: [field("Role", input), note("For example, editor or viewer. Leave it empty for no role.")],
      action: { label: "Save", run: () => hub.syncer.setMember(about.url, identity, input.value.trim() || null) },
    });
    input.select();
  };
  return button("Change role", open, { id, "aria-label": title });
}

export function membersSection(context: PanelContext): HTMLElement {
  const { invited, members = invited.map((identity) => ({ identity, role: null })), kicked } = context.about;
  const mayAdminister = Array.isArray(kicked);
  const columns = ["Identity", "Role", ...(mayAdminister ? ["Action"] : [])];
  const rows = members.map(({ identity, role }) => [
    identityName(identity),
    role ?? h("span", { class: "soft" }, "no role"),
    ...(mayAdminister ? [changeRoleButton(context, identity, role)] : []),
  ]);
  const kicks = (kicked ?? []).map(({ identity, reason }) => [identityName(identity), reason]);
  return h(
    "div",
    { class: "sections members" },
    h(
      "section",
      {},
      h("h2", {}, "Members"),
      rows.length > 0 ? table("Members", columns, rows) : note("This object has none."),
      kicked === null && note("Changing roles and listing kicks need the right to administer."),
      kicked === null && actAsOwner(context),
    ),
    kicks.length > 0 && h("section", {}, h("h2", {}, "Kicked"), table("Kicked", ["Identity", "Reason"], kicks)),
  );
}
