// The demo page: one Syncer, two objects, and the chart of what happens between them and the hub.
import { Syncer } from "@syncline/client";
import "@syncline/client/object-observe";
import { Board } from "./board";
import { Chart } from "./chart";
import { byId } from "./dom";
import { Machine } from "./machine";
import { Status } from "./status";
import { takeToken, token } from "./token";
import "./style.css";

const hub = `${location.protocol === "https:" ? "wss" : "ws"}://${location.host}`;

/** A new name for each tab, kept over reloads. */
function identity(): string {
  const known = sessionStorage.getItem("identity");
  if (known) return known;
  const word = [...crypto.getRandomValues(new Uint8Array(2))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  const made = `hyperty://local/page-${word}`;
  sessionStorage.setItem("identity", made);
  return made;
}

takeToken();
// As whom it connected, it stays: another token is another session.
window.addEventListener("hashchange", () => takeToken() && location.reload());
const chart = new Chart(byId("chart"), () => syncer.identity);
const syncer = new Syncer({ identity: identity(), url: hub, token, trace: (step) => chart.trace(step) });
const status = new Status(syncer);
new Machine(byId("machine"), syncer);
new Board(byId("board"), syncer, hub, (count) => status.peers(count));
