import { MAX_DEPENDENCIES } from '../render/render-messages.js';

const MIB = 1_024 * 1_024;

const LIMITS = {
  node: { whose: 'all jobs on this node', mib: 512, dependencies: 50_000 },
  job: { whose: 'the job on this node', mib: 256, dependencies: 20_000 },
  allocation: { whose: 'the allocation', mib: 128, dependencies: MAX_DEPENDENCIES },
} as const;

/** Usage of each allocation that counts against neither its job nor the node. */
const GUARANTEED = { bytes: MIB, dependencies: 32 } as const;

interface QuotaOptions {
  readonly limit: number;
  /** The error message for exceeding the limit. */
  readonly exceeded: string;
  readonly parent?: Quota | undefined;
  /** Usage that does not count against the parent, so that small users never fail because of large ones. Default 0. */
  readonly guaranteed?: number;
}

/** Limits for what templates keep in the agent's memory. */
export interface TemplateQuotas {
  /** Source files, data, and output that has not been written yet. */
  readonly bytes: Quota;
  readonly dependencies: Quota;
}

export function templateQuotas(level: keyof typeof LIMITS, parent?: TemplateQuotas): TemplateQuotas {
  const { whose, mib, dependencies } = LIMITS[level];
  const guaranteed = level === 'allocation' ? GUARANTEED : { bytes: 0, dependencies: 0 };
  return {
    bytes: new Quota({
      limit: mib * MIB,
      exceeded: `the templates of ${whose} have more than ${mib} MiB of sources, data and output`,
      parent: parent?.bytes,
      guaranteed: guaranteed.bytes,
    }),
    dependencies: new Quota({
      limit: dependencies,
      exceeded: `the templates of ${whose} read more than ${dependencies} variables, services, keys and files`,
      parent: parent?.dependencies,
      guaranteed: guaranteed.dependencies,
    }),
  };
}

/** Limits the use of a resource, within the limit of its parent. */
class Quota {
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
