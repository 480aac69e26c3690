/** A stream takes turns with others if connections are scarce. A blocking query gives way, because it can poll. */
export type ClaimKind = 'stream' | 'query';

/** What a tab needs, as it tells the others. */
export interface Demand {
  readonly tab: string;
  /** For each stream, when it joined the queue, Unix milliseconds. */
  readonly streams: readonly number[];
  readonly queries: number;
  /** When the user last chose the tab, Unix milliseconds. */
  readonly usedAt: number;
}

interface ConnectionBudgetOptions {
  /** Unique among all tabs. */
  readonly tab: string;
  /** How many connections all tabs together may hold. */
  readonly limit: number;
  /** Sends a message to all other tabs. */
  readonly broadcast: (demand: Demand) => void;
  /** Unix milliseconds, which all tabs agree on. */
  readonly now: () => number;
}

interface Claim {
  readonly kind: ClaimKind;
  readonly run: (signal: AbortSignal) => void;
  queuedAt: number;
  turn: { readonly over: AbortController; since: number } | undefined;
}

/** How often {@link ConnectionBudget.tick} is to be called, milliseconds. */
export const TICK_MS = 2_000;
/** A tab that is silent for this long has crashed or is frozen. */
const EXPIRY_MS = 7_000;
/** How long a stream keeps its connection while another one waits. */
const TURN_MS = 5_000;
/** Leaves a connection for a second window. */
const MAX_QUERIES_PER_TAB = 3;

/**
 * Divides the long-lived connections to a server among all tabs. Each tab broadcasts its demand and ranks all demands in
 * the same way, so there is no coordinator that could crash.
 */
export class ConnectionBudget {
  readonly #options: ConnectionBudgetOptions;
  readonly #claims = new Set<Claim>();
  readonly #others = new Map<string, { readonly demand: Demand; readonly heardAt: number }>();
  #usedAt: number;
  #isStreamWaiting = false;

  constructor(options: ConnectionBudgetOptions) {
    this.#options = options;
    this.#usedAt = options.now();
  }

  /**
   * Asks for a connection until `end` aborts.
   * @param run - called whenever one is granted. Its signal aborts when the connection must be closed
   */
  claim(kind: ClaimKind, run: (signal: AbortSignal) => void, end: AbortSignal): void {
    if (end.aborted) return;
    const claim: Claim = { kind, run, queuedAt: this.#options.now(), turn: undefined };
    this.#claims.add(claim);
    end.addEventListener('abort', () => {
      this.#claims.delete(claim);
      claim.turn?.over.abort();
      this.#announce();
    });
    this.#announce();
  }

  /** Handles a message of another tab. */
  receive(demand: Demand): void {
    const isNew = !this.#others.has(demand.tab);
    if (demand.streams.length + demand.queries === 0) this.#others.delete(demand.tab);
    else this.#others.set(demand.tab, { demand, heardAt: this.#options.now() });
    // A tab that was just opened has missed all earlier messages.
    if (isNew && this.#others.has(demand.tab) && this.#claims.size > 0) this.#announce();
    else this.#grant();
  }

  /** Prefers the queries of this tab, because the user works with it. */
  prefer(): void {
    this.#usedAt = this.#options.now();
    this.#announce();
  }

  /** Shows that this tab is alive, forgets those that are not, and lets waiting streams take their turn. */
  tick(): void {
    const now = this.#options.now();
    for (const [tab, { heardAt }] of this.#others) if (now - heardAt > EXPIRY_MS) this.#others.delete(tab);
    if (this.#claims.size === 0) return;
    for (const claim of this.#isStreamWaiting ? this.#ofKind('stream') : []) {
      if (claim.turn === undefined || now - claim.turn.since < TURN_MS) continue;
      claim.queuedAt = now;
      claim.turn.since = now;
    }
    this.#announce();
  }

  #ofKind(kind: ClaimKind): readonly Claim[] {
    return [...this.#claims].filter((claim) => claim.kind === kind).toSorted((a, b) => a.queuedAt - b.queuedAt);
  }

  get #demand(): Demand {
    return {
      tab: this.#options.tab,
      streams: this.#ofKind('stream').map(({ queuedAt }) => queuedAt),
      queries: Math.min(MAX_QUERIES_PER_TAB, this.#ofKind('query').length),
      usedAt: this.#usedAt,
    };
  }

  #announce(): void {
    this.#options.broadcast(this.#demand);
    this.#grant();
  }

  #grant(): void {
    const { tab, limit, now } = this.#options;
    const queue = queueOf([this.#demand, ...[...this.#others.values()].map(({ demand }) => demand)]);
    this.#isStreamWaiting = queue[limit]?.kind === 'stream';
    const own = queue.slice(0, limit).filter((place) => place.tab === tab);
    const granted = (['stream', 'query'] as const).flatMap((kind) =>
      this.#ofKind(kind).slice(0, own.filter((place) => place.kind === kind).length),
    );
    for (const claim of this.#claims) {
      if (granted.includes(claim)) continue;
      const { turn } = claim;
      claim.turn = undefined;
      turn?.over.abort();
    }
    for (const claim of granted) {
      if (claim.turn !== undefined || !this.#claims.has(claim)) continue;
      claim.turn = { over: new AbortController(), since: now() };
      claim.run(claim.turn.over.signal);
    }
  }
}

/** All claims in the order in which they get a connection: the streams as they queued, then the queries by their tab. */
function queueOf(demands: readonly Demand[]): readonly { readonly kind: ClaimKind; readonly tab: string }[] {
  const byTab = demands.toSorted((a, b) => (a.tab < b.tab ? -1 : 1));
  return [
    ...byTab
      .flatMap(({ tab, streams }) => streams.map((queuedAt) => ({ kind: 'stream' as const, tab, queuedAt })))
      .toSorted((a, b) => a.queuedAt - b.queuedAt),
    ...byTab
      .toSorted((a, b) => b.usedAt - a.usedAt)
      .flatMap(({ tab, queries }) => Array.from({ length: queries }, () => ({ kind: 'query' as const, tab }))),
  ];
}
