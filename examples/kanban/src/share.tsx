// The dialog that lists a board's members. The owner adds people and teams there, and a member can leave.
import type { DataObject } from "@syncline/client";
import { useCan, useMembers } from "@syncline/client/react";
import { useRef, useState } from "react";
import type { ComponentProps, FormEvent, ReactNode } from "react";
import { BOT, identityOf, nameOf, syncer, TEAMS, useAccess, useOnline } from "./model";
import type { Board } from "./model";
import { Avatar } from "./widgets";

export function Share({ board, title }: { board: DataObject<Board>; title: string }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const nameField = useRef<HTMLInputElement>(null);
  const { members } = useMembers(board);
  const canShare = useCan(board, "administer");
  const owner = useAccess(board, "owner");
  const isOpen = useAccess(board, "access") === "open";
  const online = useOnline();
  const [outcome, setOutcome] = useState<string | Error>("");

  const isMember = (identity: string) => members.some((member) => member.identity === identity);

  const report = (request: Promise<unknown>, success: string) => request.then(() => setOutcome(success), setOutcome);
  const setRole = (identity: string, role: string) => report(syncer.setMember(board.url, identity, role), `${nameOf(identity)} now has the role ${role}.`);
  const add = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    const identity = identityOf((fields.get("name") as string).trim());
    if (identity === owner) return setOutcome(new Error(`${nameOf(owner)} already owns this board.`));
    setRole(identity, fields.get("role") as string);
    nameField.current!.value = "";
  };
  // The buttons for these three disappear, so the focus moves on.
  const addTeam = (team: string) => {
    setRole(team, "viewer");
    nameField.current!.focus();
  };
  const remove = (identity: string) => {
    report(syncer.removeMember(board.url, identity), `${nameOf(identity)} was removed.`);
    nameField.current!.focus();
  };
  const restrict = () => {
    report(syncer.setMember(board.url, BOT, "editor").then(() => syncer.setAccess(board.url, "members")), "Only these people have access now.");
    nameField.current!.focus();
  };
  // Edits that are still on their way would be rejected afterwards.
  const leave = async () => {
    await board.flush();
    await syncer.removeMember(board.url, syncer.identity);
    location.assign("#");
  };

  return (
    <>
      <button className="primary" aria-haspopup="dialog" disabled={!online} onClick={() => dialog.current!.showModal()}>{canShare ? "Share" : "People"}</button>
      <dialog ref={dialog} aria-labelledby="share-title" onClose={() => setOutcome("")}>
        <h2 id="share-title">{canShare ? "Share" : "People on"} “{title || "Untitled"}”</h2>
        <small>Editors change the board, and viewers only read it.</small>
        <fieldset disabled={!online}>
          {canShare && (
            <form onSubmit={add}>
              <input ref={nameField} name="name" required pattern=".*\S.*" autoComplete="off" autoCapitalize="off" aria-label="Name" placeholder="Name" />
              <RoleSelect name="role" aria-label="Role" />
              <button className="primary">Add</button>
            </form>
          )}
          <ul aria-label="People with access">
            <Person identity={owner}><small>Owner</small></Person>
            {members.filter(({ identity }) => identity !== owner).map(({ identity, role }) => (
              <Person key={identity} identity={identity}>
                {canShare ? (
                  <>
                    <RoleSelect aria-label={`Role of ${nameOf(identity)}`} value={role === "editor" ? role : "viewer"} onChange={({ target }) => setRole(identity, target.value)} />
                    <button aria-label={`Remove ${nameOf(identity)}`} onClick={() => remove(identity)}>Remove</button>
                  </>
                ) : <small>{role === "editor" ? "Editor" : "Viewer"}</small>}
                {!canShare && identity === syncer.identity && <button onClick={() => leave().catch(setOutcome)}>Leave</button>}
              </Person>
            ))}
          </ul>
          {canShare && TEAMS.filter((team) => !isMember(team)).map((team) => <button key={team} onClick={() => addTeam(team)}>Add {nameOf(team)}</button>)}
          {isOpen && <p className="notice">Everyone can edit this board. {canShare && <button onClick={restrict}>Limit to these people</button>}</p>}
        </fieldset>
        {outcome instanceof Error && <p role="alert">{outcome.message}</p>}
        <footer>
          <small role="status">{online ? typeof outcome === "string" && outcome : "Sharing needs a connection."}</small>
          <button onClick={() => dialog.current!.close()}>Done</button>
        </footer>
      </dialog>
    </>
  );
}

function Person({ identity, children }: { identity: string; children: ReactNode }) {
  const name = nameOf(identity);
  return <li><Avatar name={name.replace("team ", "")} /><span className="name">{name}{identity === syncer.identity && " (you)"}</span>{children}</li>;
}

function RoleSelect(props: ComponentProps<"select">) {
  return <select {...props}><option value="editor">Editor</option><option value="viewer">Viewer</option></select>;
}
