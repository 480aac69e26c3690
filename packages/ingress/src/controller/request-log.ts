import type { AppRequests as Lines, AppTraffic } from '@steppe/api';
import type { Clock } from '@steppe/runtime';
import { groupBy } from '@steppe/values/internal';
import type { AccessRecord } from './access-records.js';
import { AppRequests } from './app-requests.js';
import { appIdOfRouter } from './ranked-routers.js';
import { appIdOf, type RouteTable } from './route-table.js';

interface LoggedApp {
  readonly requests: AppRequests;
  readonly maxLines: number;
}

const MAX_LINES_OF_APP = 1_000;
/**
 * This many lines take at most about 30 MiB. They are divided equally among namespaces, and then among the apps of
 * each.
 */
const MAX_LINES = 50_000;

/** The requests of all apps that the ingress routes, in memory. */
export class RequestLog {
  readonly #clock: Clock;
  #byAppId: ReadonlyMap<string, LoggedApp> | undefined;
  #byName: ReadonlyMap<string, LoggedApp> = new Map();
  #firstReportMs: number | undefined;
  #lastLossMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the log has received the routes, and after that a report of the proxy. */
  get hasStarted(): boolean {
    return this.#firstReportMs !== undefined;
  }

  /** Sets the apps whose requests are logged, and forgets those that are gone. */
  route(apps: RouteTable['Apps']): void {
    const namespaces = groupBy(apps, ({ Namespace }) => Namespace);
    const all = [...namespaces.values()].flatMap((same) =>
      same.map((app) => ({
        appId: appIdOf(app),
        name: `${app.Namespace}/${app.Name}`,
        requests: this.#byAppId?.get(appIdOf(app))?.requests ?? new AppRequests(this.#clock.now()),
        maxLines: Math.min(MAX_LINES_OF_APP, Math.floor(MAX_LINES / namespaces.size / same.length)),
      })),
    );
    for (const { requests, maxLines } of all) requests.keepLast(maxLines);
    this.#byAppId = new Map(all.map((each) => [each.appId, each]));
    this.#byName = new Map(all.map((each) => [each.name, each]));
  }

  add(records: readonly AccessRecord[]): void {
    if (this.#byAppId === undefined) return;
    const nowMs = this.#clock.now();
    this.#firstReportMs ??= nowMs;
    for (const [appId, same] of groupBy(records, (record) => appIdOfRouter(record.router))) {
      const app = this.#byAppId.get(appId);
      for (const { line } of same) app?.requests.add(line, nowMs);
      app?.requests.keepLast(app.maxLines);
    }
  }

  /** Notes that records of any app may have been lost. */
  recordLoss(): void {
    this.#lastLossMs = this.#clock.now();
  }

  /**
   * The lines of an app after a cursor; `undefined` if the ingress does not route the app.
   * @param name - `NAMESPACE/APP`
   */
  lines(name: string, after: string, limit: number): Lines | undefined {
    const lines = this.#byName.get(name)?.requests.lines(after, limit);
    return lines && { ...lines, MissedMs: this.#lastLossMs, StartedMs: this.#firstReportMs ?? 0 };
  }

  /** The statistics of an app; `undefined` if the ingress does not route it. */
  traffic(name: string): AppTraffic | undefined {
    const nowMs = this.#clock.now();
    const times = { firstReportMs: this.#firstReportMs ?? nowMs, lastLossMs: this.#lastLossMs };
    return this.#byName.get(name)?.requests.traffic(nowMs, times);
  }
}
