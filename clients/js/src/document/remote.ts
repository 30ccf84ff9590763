/** The origin of transactions that apply other clients' changes. */
export class Remote {
  constructor(
    /** The author's identity, or null if it is unknown. */
    readonly by: string | null,
  ) {}
}
