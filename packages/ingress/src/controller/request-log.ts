import type { AppRequests as Lines, AppTraffic } from '@steppe/api';
import type { Clock } from '@steppe/runtime';
import { groupBy } from '@steppe/values/internal';
import type { AccessRecord } from './access-records.js';
import { AppRequests } from './app-requests.js';
import { ownerOfRouter } from './ranked-routers.js';
import { ownerOf, type RouteTable } from './route-table.js';

interface LoggedApp {
  readonly requests: AppRequests;
  readonly maxLines: number;
}

const MAX_LINES_OF_APP = 1_000;
/** About 30 MiB at most. Namespaces get equal shares, and so do the apps of each. */
const MAX_LINES = 50_000;

/** The requests of all apps that the ingress routes, in memory. */
export class RequestLog {
  readonly #clock: Clock;
  #byOwner: ReadonlyMap<string, LoggedApp> | undefined;
  #byName: ReadonlyMap<string, LoggedApp> = new Map();
  #heardMs: number | undefined;
  #missedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether it has had the routes, and then a report of the proxy. */
  get hasStarted(): boolean {
    return this.#heardMs !== undefined;
  }

  /** Forgets the apps that are gone. */
  route(apps: RouteTable['Apps']): void {
    const namespaces = groupBy(apps, ({ Namespace }) => Namespace);
    const all = [...namespaces.values()].flatMap((same) =>
      same.map((app) => ({
        owner: ownerOf(app),
        name: `${app.Namespace}/${app.Name}`,
        requests: this.#byOwner?.get(ownerOf(app))?.requests ?? new AppRequests(this.#clock.now()),
        maxLines: Math.min(MAX_LINES_OF_APP, Math.floor(MAX_LINES / namespaces.size / same.length)),
      })),
    );
    for (const { requests, maxLines } of all) requests.keepLast(maxLines);
    this.#byOwner = new Map(all.map((each) => [each.owner, each]));
    this.#byName = new Map(all.map((each) => [each.name, each]));
  }

  add(records: readonly AccessRecord[]): void {
    if (this.#byOwner === undefined) return;
    const nowMs = this.#clock.now();
    this.#heardMs ??= nowMs;
    for (const [owner, same] of groupBy(records, (record) => ownerOfRouter(record.router))) {
      const app = this.#byOwner.get(owner);
      for (const { line } of same) app?.requests.add(line, nowMs);
      app?.requests.keepLast(app.maxLines);
    }
  }

  /** Notes that records of any app may have been lost. */
  miss(): void {
    this.#missedMs = this.#clock.now();
  }

  /** `undefined` for an app that the ingress does not route, as in {@link traffic}. */
  lines(name: string, after: string, limit: number): Lines | undefined {
    const lines = this.#byName.get(name)?.requests.lines(after, limit);
    return lines && { ...lines, MissedMs: this.#missedMs, StartedMs: this.#heardMs ?? 0 };
  }

  traffic(name: string): AppTraffic | undefined {
    const nowMs = this.#clock.now();
    const times = { heardMs: this.#heardMs ?? nowMs, missedMs: this.#missedMs };
    return this.#byName.get(name)?.requests.traffic(nowMs, times);
  }
}
