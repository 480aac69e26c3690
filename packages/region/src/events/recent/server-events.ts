import { decodeValue } from '@steppe/domain/decoding/internal';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import { onBeat } from '@steppe/runtime/internal';
import type { Leadership } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import { RECENT_EVENT_LIST, SERVER_MESSAGES, type RecentEvent } from './recent-event.js';
import type { RecentEvents } from './recent-events.js';

interface Server {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  /** Its status in the gossip pool. */
  readonly status: string;
  readonly isSelf: boolean;
}

interface ServerEventsDeps {
  readonly events: Pick<RecentEvents, 'add' | 'list'>;
  /** The region's servers in the gossip pool. */
  readonly servers: () => readonly Server[];
  readonly leadership: Pick<Leadership, 'isLeader' | 'leader' | 'term'>;
  /** Calls {@link ServerEvents.share} of another server. */
  readonly ask: (address: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Change = Pick<RecentEvent, 'level' | 'message'>;

const JOINED: Change = { level: 'info', message: 'Server joined' };
const ELECTED: Change = { level: 'info', message: 'Server became the leader' };
const BY_STATUS: Readonly<Partial<Record<string, Change>>> = {
  alive: JOINED,
  failed: { level: 'error', message: SERVER_MESSAGES.failed },
  left: { level: 'warning', message: 'Server left' },
};
const POLL_MS = 1_000;
const COPY_INTERVAL_MS = 60_000;
const RETRY_MS = 5_000;

/**
 * Records what happens to the servers, and copies the events of the others. Each server reports its own start and
 * election, because one that has just started cannot tell since when the others have been there.
 */
export class ServerEvents implements Startable {
  readonly name = 'server-events';
  readonly phase: Phase = 'listen';
  readonly #deps: ServerEventsDeps;
  /** By name. */
  #statuses: ReadonlyMap<string, string> = new Map();
  #leader = '';
  /** When to ask each server again, by address; monotonic milliseconds. A change makes all of them due. */
  readonly #dueAt = new Map<string, number>();
  #ticker: Timer | undefined;

  constructor(deps: ServerEventsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { clock, servers } = this.#deps;
    this.#observe();
    this.#ticker = onBeat(clock, POLL_MS, () => {
      this.#observe();
      for (const { address, status, isSelf } of servers()) if (status === 'alive' && !isSelf) void this.#copy(address);
    });
  }

  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.recordOwn({ level: 'info', message: SERVER_MESSAGES.stopped });
  }

  /** Records something that this server has done. */
  recordOwn(change: Change): void {
    const self = this.#deps.servers().find(({ isSelf }) => isSelf);
    if (self !== undefined) this.#record(self, change);
  }

  /** The events for another server, which may have noticed an election before this one's next poll. */
  share(): readonly RecentEvent[] {
    this.#observe();
    return this.#deps.events.list();
  }

  #observe(): void {
    const { leadership } = this.#deps;
    const servers = this.#deps.servers();
    for (const server of servers) {
      const before = this.#statuses.get(server.name);
      if (before === server.status) continue;
      this.#dueAt.clear();
      if (before !== undefined || server.isSelf) this.#record(server, BY_STATUS[server.status]);
    }
    this.#statuses = new Map(servers.map(({ name, status }) => [name, status]));
    const self = servers.find(({ isSelf }) => isSelf);
    const leader = `${leadership.leader()?.id} ${leadership.term} ${leadership.isLeader}`;
    if (self === undefined || leader === this.#leader) return;
    this.#leader = leader;
    this.#dueAt.clear();
    if (leadership.isLeader) this.#record(self, ELECTED);
  }

  #record({ id, name }: Server, change: Change | undefined): void {
    if (change === undefined) return;
    const timeMs = Math.floor(this.#deps.clock.now());
    const key = `${name} ${timeMs} ${change.message}`;
    // The index puts an election after a start in the same millisecond.
    const index = change === ELECTED ? 1 : 0;
    this.#deps.events.add([{ key, index, timeMs, topic: 'Server', namespace: '', id, name, ...change }]);
  }

  /** Never rejects. */
  async #copy(address: string): Promise<void> {
    const { events, ask, clock, logger } = this.#deps;
    const dueAt = this.#dueAt.get(address);
    if (clock.monotonic() < (dueAt ?? 0)) return;
    // After a change, a server is asked twice, because it may be seen as the leader before it has taken over.
    this.#dueAt.set(address, clock.monotonic() + (dueAt === undefined ? RETRY_MS : COPY_INTERVAL_MS));
    try {
      events.add(decodeValue(RECENT_EVENT_LIST, await ask(address)));
    } catch (error) {
      logger.debug('failed to copy recent events', { server: address, error: errorMessage(error) });
    }
  }
}
