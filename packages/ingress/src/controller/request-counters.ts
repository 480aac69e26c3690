import type { FailingApp } from '@steppe/api';
import type { Clock } from '@steppe/runtime';
import { judgePeriods, MAX_WINDOW_MS, outcomeOf, type Period } from './failure-rule.js';
import { appIdOfRouter } from './ranked-routers.js';
import { appIdOf, isHealthy, type RouteTable } from './route-table.js';

export const READ_INTERVAL_MS = 10_000;
/** After this time without a reading, nothing is known about the apps. */
const STALE_MS = 3.5 * READ_INTERVAL_MS;
/** The proxy keeps a counter for each router, status, method and protocol, and an app can answer with any status. */
const MAX_COUNTERS = { base: 5_000, perApp: 20 };
const COUNTER =
  /^traefik_router_requests_total\{code="(\d{1,4})",method="(\w{1,30})",protocol="[\w-]{1,20}",router="([\w@-]{1,60})"/;

interface CountedApp {
  readonly namespace: string;
  readonly name: string;
  /** The newest job version of its healthy instances, or of the last ones that it had. */
  version: number;
  /** The addresses of its healthy instances. */
  instances: string;
  /** When those last changed. */
  changedMs: number;
  periods: readonly Period[];
}

/** Follows the proxy's counters of requests, and finds the apps whose visitors get errors. */
export class RequestCounters {
  readonly #clock: Clock;
  #apps: ReadonlyMap<string, CountedApp> = new Map();
  /** The values of the last reading, by the text that names each counter. */
  #values: ReadonlyMap<string, number> = new Map();
  #readMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the proxy has so many counters that its routers should get new names, which makes it drop them. */
  get areTooMany(): boolean {
    return this.#values.size > MAX_COUNTERS.base + MAX_COUNTERS.perApp * this.#apps.size;
  }

  /** Sets the apps whose requests are counted. A new version of an app starts without the failures of the last. */
  route(apps: RouteTable['Apps']): void {
    const counted = apps.map((app): [string, CountedApp] => {
      const fresh = { namespace: app.Namespace, name: app.Name, version: -1, instances: '', changedMs: 0, periods: [] };
      const known: CountedApp = this.#apps.get(appIdOf(app)) ?? fresh;
      const healthy = app.Instances.filter(isHealthy);
      const instances = healthy.map(({ Address, Port }) => `${Address} ${Port}`).join();
      const version = healthy.reduce((newest, { JobVersion }) => Math.max(newest, JobVersion), known.version);
      if (instances !== known.instances) known.changedMs = this.#clock.monotonic();
      if (version !== known.version) known.periods = [];
      return [appIdOf(app), Object.assign(known, { version, instances })];
    });
    this.#apps = new Map(counted);
  }

  /** Takes a reading from the lines of the proxy's metrics, which are in the text format of Prometheus. */
  async read(lines: AsyncIterable<string> | Iterable<string>): Promise<void> {
    const values = new Map<string, number>();
    const sums = new Map<CountedApp, Period>();
    const fromMs = this.#readMs;
    for await (const line of lines) {
      const [, status, method = '', router = ''] = COUNTER.exec(line) ?? [];
      const app = this.#apps.get(appIdOfRouter(router));
      if (status === undefined) continue;
      const end = line.lastIndexOf(' ');
      // A slice of the line would keep the whole chunk of the response in memory.
      const [name, value] = [Buffer.from(line.slice(0, end)).toString('latin1'), Number(line.slice(end))];
      values.set(name, value);
      if (app === undefined) continue;
      // The proxy applies a change of the instances a moment after the controller.
      const outcome = outcomeOf(Number(status), method, app.instances !== '' && app.changedMs < fromMs - 2_000);
      const before = this.#values.get(name) ?? 0;
      // A counter that has fallen belongs to a new router, or to a restarted proxy.
      const count = value < before ? value : value - before;
      if (outcome === undefined || !(count > 0)) continue;
      const { requests = 0, failures = 0 } = sums.get(app) ?? {};
      sums.set(app, { fromMs, requests: requests + count, failures: failures + (outcome === 'failure' ? count : 0) });
    }
    this.#values = values;
    this.#readMs = this.#clock.monotonic();
    // This also drops the first reading, whose requests may be of any age.
    const isRecent = (period: Period): boolean => this.#readMs - period.fromMs <= MAX_WINDOW_MS;
    for (const [app, period] of sums) app.periods = [...app.periods, period].filter(isRecent);
  }

  /** The apps whose visitors get errors; `undefined` if the counters could not be read lately. */
  failingApps(): readonly FailingApp[] | undefined {
    if (this.#clock.monotonic() - this.#readMs > STALE_MS) return undefined;
    return [...this.#apps.values()].flatMap(({ namespace: Namespace, name: App, periods }) => {
      const sum = judgePeriods(periods, this.#readMs);
      if (sum === undefined) return [];
      const Seconds = Math.round((this.#readMs - sum.fromMs) / 1_000);
      return { App, Failures: sum.failures, Namespace, Requests: sum.requests, Seconds };
    });
  }
}
