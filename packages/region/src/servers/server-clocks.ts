import type { Clock, Logger, Metrics, MetricSource } from '@steppe/runtime';
import { majorityClock, offsetBetween, offsetOfReply, SkewWarning, type ClockOffset } from '@steppe/runtime/internal';
import type { Leadership } from '@steppe/state';
import { REGION_METRICS } from '../metrics.js';
import type { RegionServer, ServerReport } from './region-server.js';

interface ServerClocksDeps {
  readonly leadership: Pick<Leadership, 'isLeader'>;
  /** Receives the leader's own offset from the majority, and warns about it. */
  readonly own: { update(offset: ClockOffset | undefined): void };
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A server's clock, compared with the leader's monotonic one, which does not jump. */
interface Reading {
  readonly offset: ClockOffset;
  readonly atMs: number;
}

interface AssessedClock {
  /** From the majority, or else from the leader. */
  readonly offset: ClockOffset;
  /** `undefined` for the leader. */
  readonly warning: SkewWarning | undefined;
}

/** A reading outlasts a few missed reports, so that a slow server does not change the majority. */
const MAX_AGE_MS = 30_000;

/** Compares the clocks of the servers on the leader. A clock that is off never makes a server unhealthy. */
export class ServerClocks implements MetricSource {
  readonly name = 'server-clocks';
  readonly #deps: ServerClocksDeps;
  /** Both by address. */
  readonly #readings = new Map<string, Reading>();
  #assessed: ReadonlyMap<string, AssessedClock> = new Map();
  #hasMajority = false;

  constructor(deps: ServerClocksDeps) {
    this.#deps = deps;
  }

  /** About the clocks of the other servers; none unless this one is the leader. */
  get warnings(): readonly string[] {
    return this.#current().flatMap(({ warning }) => warning?.message ?? []);
  }

  /** From the majority of the servers, or from the leader if too few of them agree. */
  offsetOf(address: string): ClockOffset | undefined {
    return this.#assessed.get(address)?.offset;
  }

  /** Times the request for a report. @param ask - tells the server its offset from the majority, if that is known */
  async read(address: string, ask: (offset: ClockOffset | undefined) => Promise<ServerReport>): Promise<ServerReport> {
    const { clock } = this.#deps;
    const sentMs = clock.monotonic();
    const report = await ask(this.#hasMajority ? this.offsetOf(address) : undefined);
    const atMs = clock.monotonic();
    const offset = offsetOfReply(report.nowMs, sentMs, atMs);
    if (offset !== undefined) this.#readings.set(address, { offset, atMs });
    return report;
  }

  assess(servers: readonly RegionServer[]): void {
    const { clock, own } = this.#deps;
    const nowMs = clock.monotonic();
    for (const [address, { atMs }] of this.#readings) if (nowMs - atMs > MAX_AGE_MS) this.#readings.delete(address);
    const leader: ClockOffset = { offsetMs: clock.now() - nowMs, errorMs: 0 };
    const alive = servers.filter(({ status, isLeader }) => isLeader || status === 'alive');
    const known = alive.flatMap((server) => {
      const reading = server.isLeader ? leader : this.#readings.get(server.address)?.offset;
      return reading === undefined ? [] : [{ server, reading }];
    });
    const majority = majorityClock(
      known.map(({ reading }) => reading),
      alive.length,
    );
    const reference =
      majority === undefined ? "the leader's, and no majority shows which is right" : 'the majority of the servers';
    this.#assessed = new Map(
      known.map(({ server, reading }) => {
        const offset = offsetBetween(reading, majority ?? leader);
        const warning = server.isLeader ? undefined : this.#warningOf(server);
        warning?.update(offset, reference);
        return [server.address, { offset, warning }];
      }),
    );
    this.#hasMajority = majority !== undefined;
    own.update(majority && offsetBetween(leader, majority));
  }

  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const offsets = this.#current().map(({ offset }) => offset.offsetMs);
    if (offsets.length === 0) return;
    metrics.setGauge(REGION_METRICS.clockSkew, (Math.max(...offsets) - Math.min(...offsets)) / 1_000);
  }

  #current(): readonly AssessedClock[] {
    return this.#deps.leadership.isLeader ? [...this.#assessed.values()] : [];
  }

  #warningOf({ address, name = address }: RegionServer): SkewWarning {
    return this.#assessed.get(address)?.warning ?? new SkewWarning(`server ${name}`, this.#deps);
  }
}
