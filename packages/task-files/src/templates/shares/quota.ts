export interface QuotaOptions {
  readonly limit: number;
  /** The error message for exceeding the limit. */
  readonly exceeded: string;
  readonly parent?: Quota | undefined;
  /** Usage that does not count against the parent, so that small users never fail because of large ones. Default 0. */
  readonly guaranteed?: number;
}

/** Limits the use of a resource, within the limit of its parent. */
export class Quota {
  readonly #options: QuotaOptions;
  readonly #amounts = new Map<object, number>();
  #used = 0;

  constructor(options: QuotaOptions) {
    this.#options = options;
  }

  /** Sets the amount that a holder uses; 0 releases it. @throws an `Error` that names the limit, and changes nothing */
  set(holder: object, amount: number): void {
    const { exceeded, guaranteed = 0, limit, parent } = this.#options;
    const used = this.#used - (this.#amounts.get(holder) ?? 0) + amount;
    if (used > limit) throw new Error(exceeded);
    parent?.set(this, Math.max(0, used - guaranteed));
    this.#used = used;
    if (amount === 0) this.#amounts.delete(holder);
    else this.#amounts.set(holder, amount);
  }
}
