import type { AllocReport } from '@steppe/domain';
import type { Clock, Logger, Random, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { levelOfFailure } from '../servers/server-failure.js';

export interface AllocReporterDeps {
  /** Rejects when the servers did not accept the reports. */
  readonly send: (reports: readonly AllocReport[]) => Promise<void>;
  /** Called when a server has accepted the reports of these allocations. */
  readonly onAcknowledged: (ids: readonly string[]) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Batching delay for a changed client status: long enough to include the exit of a very short task. */
const URGENT_MS = 20;
/** Minimum time between two calls because of changed client statuses. */
const INTERVAL_MS = 200;
/** Batching delay for all other changes. */
const BATCH_MS = 1_000;
const RETRY_MS = 5_000;
/** Maximum number of reports per call. */
const MAX_REPORTS = 256;

/** Reports allocation status to the servers in batches, sends only changes, and retries until they are accepted. */
export class AllocReporter {
  readonly #deps: AllocReporterDeps;
  /** Reports waiting to be sent, by allocation id. */
  readonly #waiting = new Map<string, AllocReport>();
  /** Digest of the last accepted report, by allocation id. */
  readonly #acknowledged = new Map<string, string>();
  /** Latest client status, sent or waiting, by allocation id. */
  readonly #statuses = new Map<string, string>();
  /** The services in the latest report, sent or waiting, by allocation id. */
  readonly #services = new Map<string, string>();
  /** The services in the last accepted report, by allocation id. */
  readonly #knownServices = new Map<string, string>();
  #timer: { readonly dueMs: number; readonly timer: Timer } | undefined;
  #notBeforeMs = 0;
  /** When the last call ended. */
  #sentMs = -INTERVAL_MS;
  #isOpen = false;
  #isSending = false;
  #isStopped = false;

  constructor(deps: AllocReporterDeps) {
    this.#deps = deps;
  }

  /** Whether the servers have accepted this report. */
  isAcknowledged(report: AllocReport): boolean {
    return this.#acknowledged.get(report.id) === digestOf(report);
  }

  /** Whether the servers know the services of this report. */
  areServicesKnown(report: AllocReport): boolean {
    return (
      (this.#knownServices.get(report.id) ?? NO_SERVICES) === JSON.stringify(report.services ?? []) ||
      this.isAcknowledged(report)
    );
  }

  /** Digest to store for {@link AllocReporter.restore}. */
  digest(id: string): string {
    return this.#acknowledged.get(id) ?? '';
  }

  /** Restores the digest that was stored before the agent restarted. */
  restore(id: string, digest: string): void {
    if (digest !== '') this.#acknowledged.set(id, digest);
  }

  /** Queues a report unless the servers have already accepted the same one. */
  update(report: AllocReport): void {
    const { id, clientStatus } = report;
    // The servers know that a new allocation is pending.
    const isUrgent = (this.#statuses.get(id) ?? 'pending') !== clientStatus;
    this.#statuses.set(id, clientStatus);
    const services = JSON.stringify(report.services ?? []);
    const hasNewServices = (this.#services.get(id) ?? NO_SERVICES) !== services;
    this.#services.set(id, services);
    if (digestOf(report) === this.#acknowledged.get(id)) this.#waiting.delete(id);
    else {
      this.#waiting.set(id, report);
      this.#arm(hasNewServices ? 0 : isUrgent ? this.#urgentMs : BATCH_MS);
    }
  }

  /** Drops all state of an allocation. */
  forget(id: string): void {
    this.#waiting.delete(id);
    this.#acknowledged.delete(id);
    this.#statuses.delete(id);
    this.#services.delete(id);
    this.#knownServices.delete(id);
  }

  /** Starts sending, once the node is registered. */
  open(): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    if (this.#waiting.size > 0) this.#arm(0);
  }

  /** Holds all reports back until {@link AllocReporter.open}. */
  close(): void {
    this.#isOpen = false;
    this.#timer?.timer.cancel();
    this.#timer = undefined;
  }

  /** Sends the reports at once, even those already accepted, when the servers expect a full update. */
  repeat(reports: readonly AllocReport[]): void {
    for (const report of reports) {
      this.#acknowledged.delete(report.id);
      this.update(report);
    }
    this.#notBeforeMs = 0;
    if (this.#waiting.size > 0) this.#arm(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.timer.cancel();
  }

  /** How long a changed client status has to wait now. */
  get #urgentMs(): number {
    return Math.max(URGENT_MS, this.#sentMs + INTERVAL_MS - this.#deps.clock.monotonic());
  }

  /** Schedules the next send in `ms` at the latest. */
  #arm(ms: number): void {
    if (!this.#isOpen || this.#isStopped || this.#isSending) return;
    const { clock } = this.#deps;
    const now = clock.monotonic();
    // After a failure, no report is sent until the retry delay is over.
    const dueMs = Math.max(now + ms, this.#notBeforeMs);
    if (this.#timer !== undefined) {
      if (this.#timer.dueMs <= dueMs) return;
      this.#timer.timer.cancel();
    }
    const timer = clock.setTimer(dueMs - now, () => {
      this.#timer = undefined;
      void this.#send();
    });
    this.#timer = { dueMs, timer };
  }

  async #send(): Promise<void> {
    const { send, onAcknowledged, clock, logger, random } = this.#deps;
    const reports = [...this.#waiting.values()].slice(0, MAX_REPORTS);
    if (reports.length === 0) return;
    this.#isSending = true;
    try {
      await send(reports);
      // Some allocations may have been garbage collected during the call.
      const known = reports.filter(({ id }) => this.#statuses.has(id));
      for (const report of known) {
        this.#acknowledged.set(report.id, digestOf(report));
        this.#knownServices.set(report.id, JSON.stringify(report.services ?? []));
        if (this.#waiting.get(report.id) === report) this.#waiting.delete(report.id);
      }
      onAcknowledged(known.map(({ id }) => id));
    } catch (error) {
      const retryMs = RETRY_MS + random.next() * RETRY_MS;
      this.#notBeforeMs = clock.monotonic() + retryMs;
      if (!this.#isStopped) {
        logger[levelOfFailure(error)]('failed to report allocation status to servers', {
          error: errorMessage(error),
          retry_ms: Math.round(retryMs),
        });
      }
    }
    this.#isSending = false;
    this.#sentMs = clock.monotonic();
    if (this.#waiting.size > 0) this.#arm(INTERVAL_MS);
  }
}

const NO_SERVICES = '[]';

const digestOf = (report: AllocReport): string =>
  createHash('sha256').update(JSON.stringify(report)).digest('base64').slice(0, 22);
