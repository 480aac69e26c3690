import { setTimeout as pause } from 'node:timers/promises';
import { request } from '../kit/requests.js';
import type { Member } from './region.js';

/** A time during which a server has certainly led, in monotonic milliseconds. */
interface Reign {
  readonly server: string;
  readonly term: string;
  readonly fromMs: number;
  untilMs: number;
}

const PAUSE_MS = 100;
/** A paused server does not answer. */
const TIMEOUT_MS = 1_000;

/** Asks all servers again and again whether they lead. */
export class LeaderWatch {
  readonly #reigns: Reign[] = [];
  /** Conflicts among servers whose data has been deleted. */
  readonly #earlierConflicts: string[] = [];
  readonly #over = new AbortController();
  readonly #loops: readonly Promise<void>[];

  constructor(servers: readonly Member[]) {
    this.#loops = servers.map((server) => this.#run(server));
  }

  /** Name of the server that has led most recently. */
  get leader(): string | undefined {
    return this.#last?.server;
  }

  /** The most recent term of a leader. */
  get term(): string | undefined {
    return this.#last?.term;
  }

  /**
   * Time from a moment until another server led than before, in milliseconds; `undefined` if there was none, or if the former
   * leader was the first to lead again.
   */
  untilOther(sinceMs: number, former: string | undefined): number | undefined {
    const next = this.#reigns.find(({ fromMs }) => fromMs > sinceMs);
    return next === undefined || next.server === former ? undefined : next.fromMs - sinceMs;
  }

  /** Times at which two servers led. */
  get conflicts(): readonly string[] {
    const current = this.#reigns.flatMap((one, i) =>
      this.#reigns
        .slice(i + 1)
        .filter((other) => other.server !== one.server && other.fromMs < one.untilMs && one.fromMs < other.untilMs)
        .map((other) => `${one.server} led in term ${one.term} while ${other.server} led in term ${other.term}`),
    );
    return [...this.#earlierConflicts, ...current];
  }

  /** Starts anew, because empty servers use the same terms again. */
  forgetTerms(): void {
    this.#earlierConflicts.splice(0, Number.POSITIVE_INFINITY, ...this.conflicts);
    this.#reigns.length = 0;
  }

  async stop(): Promise<void> {
    this.#over.abort();
    await Promise.all(this.#loops);
  }

  get #last(): Reign | undefined {
    return this.#reigns.toSorted((a, b) => a.untilMs - b.untilMs).at(-1);
  }

  async #run(server: Member): Promise<void> {
    while (!this.#over.signal.aborted) {
      const askedAt = performance.now();
      const term = await fetchTerm(server);
      if (term !== undefined) this.#note(server.name, term, askedAt);
      await pause(PAUSE_MS);
    }
  }

  #note(server: string, term: string, askedAt: number): void {
    const reign = this.#reigns.findLast((each) => each.server === server && each.term === term);
    if (reign === undefined) this.#reigns.push({ server, term, fromMs: performance.now(), untilMs: askedAt });
    else reign.untilMs = askedAt;
  }
}

/** Returns the term in which a server leads, or `undefined` if it does not. */
async function fetchTerm({ agent }: Member): Promise<string | undefined> {
  if (agent === undefined) return undefined;
  try {
    const { text } = await request(`${agent.url}/v1/agent/self`, { withinMs: TIMEOUT_MS });
    const { stats } = JSON.parse(text) as {
      readonly stats: Readonly<Record<string, Readonly<Record<string, string>>>>;
    };
    return stats['nomad']?.['leader'] === 'true' ? stats['raft']?.['term'] : undefined;
  } catch {
    return undefined;
  }
}
