// Questions that a copy answers in its object's name, while its identity owns it.
import { SynclineError } from "../base/error.js";
import type { Json, JsonInput, Message, MessageOf } from "./codec.js";
import { sendable } from "./sendable.js";

/** What somebody asks: to subscribe (`value` is null), or to execute a method with parameters. */
export interface Question {
  by: string;
  value: Json;
}
/** The answer, now or within 30 s; what it throws is the asker's error. */
export type Answerer = (question: Question) => JsonInput | void | Promise<JsonInput | void>;

export class Questions {
  private readonly answerers = new Map<string, Answerer>();

  constructor(
    private readonly channel: () => number,
    /** Throws 413 for what the hub would not take, which is the asker's error then. */
    private readonly send: (message: Message) => boolean,
  ) {}

  handle(action: string, answerer: Answerer): () => void {
    this.answerers.set(action, answerer);
    this.announce();
    return () => {
      if (this.answerers.get(action) !== answerer) return;
      this.answerers.delete(action);
      this.announce();
    };
  }

  /** On a new channel the room has to be told anew. */
  opened(): void {
    if (this.answerers.size > 0) this.announce();
  }

  async asked({ channel, question, action, by, value }: MessageOf<"asked">): Promise<void> {
    const answer = { type: "answer", request: 0, channel, question } as const;
    const nothing = { value: null, code: 403, reason: "", message: "" };
    try {
      const answerer = this.answerers.get(action);
      if (!answerer) throw new SynclineError(503, "no_handler", `no handler is registered for "${action}"`);
      const result = (await answerer({ by, value })) ?? null;
      if (action === "subscribe" && result === false)
        throw new SynclineError(403, "refused", "the owner has denied the join request");
      // The result of a join request is passed to no program.
      const sent = action === "subscribe" ? (result as Json) : sendable(result, `the result of ${action}`);
      this.reply({ ...answer, ...nothing, ok: true, value: sent });
    } catch (error) {
      const { code, reason } = error instanceof SynclineError ? error : { code: 403, reason: "refused" };
      const message = error instanceof Error ? error.message : String(error);
      this.reply({ ...answer, ...nothing, ok: false, code, reason, message });
    }
  }

  /** On another channel the room has given the question up. */
  private reply(answer: MessageOf<"answer">): void {
    if (answer.channel === this.channel()) this.send(answer);
  }

  private announce(): void {
    const channel = this.channel();
    if (channel === 0) return;
    this.send({ type: "handle", request: 0, channel, actions: [...this.answerers.keys()] });
  }
}
