export interface QuotaLimits {
  readonly total: number;
  /** Default: the total. */
  readonly perOwner?: number;
}

/** The part of a {@link FairQuota} that one connection or request holds. */
export interface QuotaShare {
  /** Sets the amount, an integer. Growing may evict shares, including this one. Has no effect once it is released. */
  resize(amount: number): void;
  release(): void;
}

interface Owner {
  used: number;
  /** Shares that are not empty, the least recently resized first. */
  readonly shares: Set<Share>;
}

/**
 * Limits connections, calls or bytes, in total and for each owner, such as an address. At a limit, the owner that holds
 * the most loses its largest share. Refusing the newcomer instead would let a few owners lock out all others.
 */
export class FairQuota {
  readonly #limits: QuotaLimits;
  readonly #owners = new Map<string, Owner>();
  #used = 0;

  constructor(limits: QuotaLimits) {
    this.#limits = limits;
  }

  /** Opens an empty share. @param onEvict - must free what the share stood for; gets the limit that was exceeded */
  open(owner: string, onEvict: (limit: number) => void): QuotaShare {
    return new Share(owner, onEvict, this.#resize);
  }

  readonly #resize = (share: Share, amount: number): void => {
    const owner = this.#owners.get(share.owner) ?? { used: 0, shares: new Set<Share>() };
    const growth = amount - share.amount;
    share.amount = amount;
    owner.used += growth;
    this.#used += growth;
    owner.shares.delete(share);
    if (amount > 0) owner.shares.add(share);
    if (owner.used > 0) this.#owners.set(share.owner, owner);
    else this.#owners.delete(share.owner);
    if (growth <= 0) return;
    const { total, perOwner = total } = this.#limits;
    while (owner.used > perOwner) evictFrom(owner, perOwner);
    while (this.#used > total) {
      const heaviest = largest(this.#owners.values(), ({ used }) => used);
      evictFrom(heaviest, total);
    }
  };
}

class Share implements QuotaShare {
  readonly owner: string;
  readonly onEvict: (limit: number) => void;
  amount = 0;
  #apply: ((share: Share, amount: number) => void) | undefined;

  constructor(owner: string, onEvict: (limit: number) => void, apply: (share: Share, amount: number) => void) {
    this.owner = owner;
    this.onEvict = onEvict;
    this.#apply = apply;
  }

  resize(amount: number): void {
    if (amount > 0 || this.amount > 0) this.#apply?.(this, amount);
  }

  release(): void {
    this.resize(0);
    this.#apply = undefined;
  }
}

function evictFrom({ used, shares }: Owner, limit: number): void {
  const [oldest] = shares;
  // Shares that count one each need no search.
  const share = oldest !== undefined && used === shares.size ? oldest : largest(shares, ({ amount }) => amount);
  share.release();
  share.onEvict(limit);
}

/** The first of the largest items, of which there must be one. */
function largest<T>(items: Iterable<T>, size: (item: T) => number): T {
  let found: T | undefined;
  for (const item of items) if (found === undefined || size(item) > size(found)) found = item;
  return found as T;
}
