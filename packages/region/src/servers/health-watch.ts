import type { Clock, Logger, Metrics, MetricSource, Phase, Startable } from '@steppe/runtime';
import { abortable, Duty, untilBeatMs } from '@steppe/runtime/internal';
import type { Leadership, StateEngine, StateStore } from '@steppe/state';
import { regionError } from '../errors.js';
import { REGION_METRICS } from '../metrics.js';
import { autopilotSettings } from './autopilot-settings.js';
import type { RegionServer, ServerReport } from './region-server.js';
import {
  hasFailingMember,
  isHealthyServer,
  regionHealth,
  type RegionHealth,
  type ServerHealth,
} from './server-health.js';

export interface HealthWatchOptions {
  /** See {@link regionHealth}. */
  readonly needsMajority: boolean;
}

export interface HealthWatchDeps {
  readonly state: StateStore;
  readonly engine: Pick<StateEngine, 'trouble'>;
  readonly leadership: Leadership;
  /** Lists the servers of the region, those that are down included. */
  readonly servers: () => Promise<readonly RegionServer[]>;
  /** Fetches the report of a server. Rejects on timeout. */
  readonly ask: (address: string, options: { readonly signal: AbortSignal }) => Promise<ServerReport>;
  /** Called after each poll, with the servers that it covered. */
  readonly onDidPoll?: (servers: readonly RegionServer[]) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** What is retained about a server between polls. */
interface ServerRecord {
  readonly report: ServerReport;
  /** When the report was received, monotonic milliseconds. */
  readonly reportedAt: number;
  readonly isHealthy: boolean;
  readonly stableSinceMs: number;
}

/** Delay between polls. */
const INTERVAL_MS = 2_000;

/** Polls the health of all servers of the region while this one is the leader. */
export class HealthWatch implements Startable, MetricSource {
  readonly name = 'server-health';
  readonly phase: Phase = 'work';
  readonly #options: HealthWatchOptions;
  readonly #deps: HealthWatchDeps;
  /** By server. */
  #records: ReadonlyMap<string, ServerRecord> = new Map();
  readonly #duty: Duty;
  /** Result of the last successful poll, or of the first one of a term. */
  #latest: Promise<RegionHealth> | undefined;
  #last: RegionHealth | undefined;

  constructor(options: HealthWatchOptions, deps: HealthWatchDeps) {
    this.#options = options;
    this.#deps = deps;
    const round = (signal: AbortSignal): Promise<number> => this.#watch(signal);
    this.#duty = new Duty(
      {
        task: 'list servers',
        intervalMs: INTERVAL_MS,
        whileLeading: deps.leadership,
        onEnd: () => this.#forget(),
        round,
      },
      deps,
    );
  }

  async start(): Promise<void> {
    this.#duty.start();
  }

  stop(): Promise<void> {
    return this.#duty.stop();
  }

  /** The result of the last poll, at most a few seconds old. @throws NO_LEADER unless this server is the leader */
  async latest(): Promise<RegionHealth> {
    if (this.#latest === undefined) throw regionError('NO_LEADER');
    return this.#latest;
  }

  /** Reports nothing until the first poll completes. */
  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    if (this.#last === undefined) return;
    metrics.setGauge(REGION_METRICS.serversHealthy, this.#last.isHealthy ? 1 : 0);
    metrics.setGauge(REGION_METRICS.failureTolerance, this.#last.failureTolerance);
  }

  #forget(): void {
    this.#latest = undefined;
    this.#last = undefined;
    this.#records = new Map();
  }

  /** @returns the time until the next poll */
  async #watch(signal: AbortSignal): Promise<number> {
    const poll = this.#poll(signal);
    this.#latest ??= poll;
    const health = await abortable(poll, signal);
    signal.throwIfAborted();
    this.#latest = poll;
    this.#last = health;
    return untilBeatMs(this.#deps.clock, INTERVAL_MS);
  }

  async #poll(signal: AbortSignal): Promise<RegionHealth> {
    const { state, engine, leadership, servers } = this.#deps;
    const isMemberFailing = hasFailingMember(engine);
    const leader: ServerReport = { index: state.index, term: leadership.term, ageMs: 0, isMemberFailing };
    const assessed = await Promise.all((await servers()).map((server) => this.#assess(server, leader, signal)));
    if (!signal.aborted) {
      this.#records = new Map(assessed.map(({ record, health }) => [health.id, record]));
      this.#deps.onDidPoll?.(assessed.map(({ health }) => health));
    }
    return regionHealth(
      assessed.map(({ health }) => health),
      this.#options,
    );
  }

  async #assess(
    server: RegionServer,
    leader: ServerReport,
    signal: AbortSignal,
  ): Promise<{ readonly health: ServerHealth; readonly record: ServerRecord }> {
    const { state, clock } = this.#deps;
    const response = server.isLeader ? leader : await this.#fetchReport(server, signal);
    const settings = autopilotSettings(state.snapshot());
    const isHealthy = isHealthyServer({ server, response, leader, settings });
    const before = this.#records.get(server.id);
    const now = clock.monotonic();
    const last = before ?? { report: { index: 0, term: 0, ageMs: 0 }, reportedAt: now };
    const record: ServerRecord = {
      ...(response === undefined ? last : { report: response, reportedAt: now }),
      isHealthy,
      stableSinceMs: before?.isHealthy === isHealthy ? before.stableSinceMs : clock.now(),
    };
    const report = { ...record.report, ageMs: record.report.ageMs + now - record.reportedAt };
    return { health: { ...server, isHealthy, report, stableSinceMs: record.stableSinceMs }, record };
  }

  /** `undefined` if the server does not respond. */
  async #fetchReport({ status, address }: RegionServer, signal: AbortSignal): Promise<ServerReport | undefined> {
    if (status !== 'alive') return undefined;
    return this.#deps.ask(address, { signal }).catch(() => undefined);
  }
}
