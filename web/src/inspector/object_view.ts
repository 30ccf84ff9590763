// One object: its name and facts, and the tabs that inspect it.
import { SynclineError } from "@syncline/client";
import { h } from "../dom";
import { bytes } from "../format";
import { LiveContent } from "./content/live_content";
import { ANONYMOUS } from "./hub";
import type { Hub } from "./hub";
import { accessPanel } from "./panels/access";
import { connectPanel } from "./panels/connect";
import { dataPanel } from "./panels/data";
import { historyPanel } from "./panels/history";
import type { Description, Panel } from "./panels/panel";
import { subscribersPanel } from "./panels/subscribers";
import { link, listRoute, remember, route } from "./route";
import { paced, poll } from "./schedule";
import { dateAndTime, identityName, objectName } from "./text";
import { failure, loading } from "./widgets/notice";
import { Tabs } from "./widgets/tabs";

const PANELS: Record<string, [label: string, Panel]> = {
  data: ["Data", dataPanel],
  history: ["History", historyPanel],
  subscribers: ["Subscribers", subscribersPanel],
  access: ["Access", accessPanel],
  connect: ["Connect", connectPanel],
};

/** Without a subscription, no change is announced, so the page asks for the size this often. */
const MEASURE_POLL_MS = 3000;

export class ObjectView {
  readonly element: HTMLElement;
  private readonly facts = h("dl", { class: "facts" });
  private readonly body = h("div", { class: "fill" });
  private readonly labels = Object.entries(PANELS).map(([id, [label]]) => ({ id, label }));
  private readonly tabs = new Tabs("Object", this.labels, (tab) => {
    remember({ tab: tab === "data" ? "" : tab, at: "", who: "", root: "", path: "" });
    this.follow();
    if (tab === "access") void this.describeAgain();
  });
  private lifetime = new AbortController();
  private panelLifetime = new AbortController();
  private about: Description | null = null;
  private live: LiveContent | SynclineError | null = null;

  /** `name` is a URL or a room name. `onGone` is called when the object is deleted or hidden. */
  constructor(
    private readonly hub: Hub,
    readonly name: string,
    private readonly onGone: () => void,
  ) {
    const back = h("a", { class: "back", href: link(listRoute()) }, "‹ Objects");
    const header = h("header", {}, back, h("h1", { tabindex: -1 }, objectName(name)), this.facts);
    this.element = h("article", { class: "object fill" }, header, this.body);
    void this.open();
  }

  close(): void {
    this.lifetime.abort();
    this.panelLifetime.abort();
    if (this.about) this.hub.syncer.unsubscribe(this.about.url).catch(() => {});
    this.about = this.live = null;
  }

  /** Shows the tab that the route names. */
  follow(): void {
    const { hub, about, live } = this;
    if (!about || !live) return;
    const tab = Object.hasOwn(PANELS, route().tab) ? route().tab : "data";
    this.panelLifetime.abort();
    this.panelLifetime = new AbortController();
    this.tabs.show(tab, PANELS[tab]![1]({ hub, about, live, signal: this.panelLifetime.signal }));
  }

  private async open(): Promise<void> {
    this.lifetime = new AbortController();
    const { signal } = this.lifetime;
    this.body.replaceChildren(loading("Loading the object…"));
    try {
      // This comes first because a subscription to a private object would send a join request.
      const about = (await this.hub.syncer.describe(this.name)) as unknown as Description;
      if (signal.aborted) return;
      this.showFacts((this.about = about));
      const live = await this.subscribe(about.url, signal);
      if (signal.aborted) return;
      this.live = live;
      this.keepSizeCurrent(live, signal);
      this.body.replaceChildren(this.tabs.element);
      this.follow();
    } catch (error) {
      if (!signal.aborted) this.fail(error);
    }
  }

  /** Returns the denial if the caller may read the object but not subscribe to it. */
  private async subscribe(url: string, signal: AbortSignal): Promise<LiveContent | SynclineError> {
    try {
      const object = await this.hub.syncer.subscribe(url);
      signal.throwIfAborted();
      const live = new LiveContent(object, this.hub.syncer.identity, signal);
      live.on("access", () => void this.describeAgain(), signal);
      live.on("ended", (error) => (this.fail(error), this.onGone()), signal);
      return live;
    } catch (error) {
      if (error instanceof SynclineError && error.code === 403) return error;
      throw error;
    }
  }

  private keepSizeCurrent(live: LiveContent | SynclineError, signal: AbortSignal): void {
    // The hub encodes an object to measure it, which is costly for a large one.
    const measure = paced(() => this.describeAgain(), signal);
    if (!(live instanceof LiveContent)) return void poll(async () => measure(), MEASURE_POLL_MS, signal);
    live.onChange(measure, signal);
    this.hub.onReconnect(measure, signal);
    // The object may have changed while it was loading.
    measure();
  }

  private async describeAgain(): Promise<void> {
    const { about } = this;
    // On failure the old facts stay; the subscription reports what went wrong.
    const fresh = about && (await this.hub.syncer.describe(about.url).catch(() => null));
    if (!about || !fresh || about !== this.about) return;
    // Where no rule names a role, invitations and kicks keep the epoch.
    const rights = (): string => JSON.stringify([about.epoch, about.invited, about.kicked]);
    const before = rights();
    this.showFacts(Object.assign(about, { warnings: [] }, fresh));
    if (rights() === before || route().tab !== "access") return;
    const focused = document.activeElement?.id;
    this.follow();
    if (focused) document.getElementById(focused)?.focus();
  }

  private fail(error: unknown): void {
    this.close();
    const titles: Record<number, string> = {
      403: "You may not see this object",
      404: "No such object",
      410: "This object was deleted",
    };
    const title = (error instanceof SynclineError && titles[error.code]) || "Cannot open this object";
    this.facts.replaceChildren();
    this.body.replaceChildren(failure(title, error, () => void this.open()));
  }

  private showFacts(about: Description): void {
    const fact = (name: string, value: string | Node): HTMLElement =>
      h("div", {}, h("dt", {}, name), h("dd", {}, value));
    const facts = [
      objectName(about.url) !== about.url && fact("URL", about.url),
      fact("Owner", about.owner && about.owner !== ANONYMOUS ? identityName(about.owner) : "none"),
      fact("Access", typeof about.access === "string" ? about.access : "custom rules"),
      !!about.min_app_version && fact("Minimum app version", String(about.min_app_version)),
      fact("Size", bytes(about.bytes)),
      !!about.files && fact("Files", `${about.files.toLocaleString("en")} (${bytes(about.file_bytes ?? 0)})`),
      fact("Created", dateAndTime(new Date(about.created_ms))),
      !about.durable && fact("Stored", "in memory only"),
      about.parent !== null &&
        fact("Parent", h("a", { href: link({ object: about.parent }) }, objectName(about.parent))),
    ];
    this.facts.replaceChildren(...facts.filter((one) => one !== false));
  }
}
