import type { ApiClient } from '@steppe/api';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { Duty, lookUpHost, replaceFile } from '@steppe/runtime/internal';
import { watch } from 'node:fs';
import { networkInterfaces } from 'node:os';
import * as v from 'valibot';
import { authorityOf, chooseCertificates, isDue, type Preference } from '../certificates.js';
import { CATALOG_SOCKET, issuerStorage, PROXY_FILE, VOLUME_DIRECTORY } from '../layout.js';
import { CatalogServer } from './catalog-server.js';
import { catalogOf } from './catalog.js';
import { CertificateStore } from './certificate-store.js';
import { HOLDERS, type Holder } from './host-holders.js';
import { awaitIssuer, placeOrders, writeOrders } from './issuer.js';
import { ORDERS, OrderSchedule } from './order-schedule.js';
import { proxyConfig, type KeyPair } from './proxy-config.js';
import { ROUTE_TABLE, withRechecked, type RouteTable } from './route-table.js';
import { readState, writeState } from './state-file.js';

const ROUTES_FILE = `${VOLUME_DIRECTORY}/routes.json`;
const RECENT_FILE = `${VOLUME_DIRECTORY}/recent-orders.json`;
const HOLDERS_FILE = `${VOLUME_DIRECTORY}/host-holders.json`;
const RETRY = { baseMs: 250, maxMs: 2_000 };
const MINUTE_MS = 60_000;
/** Bounds what a busy region costs the servers. */
const READ_PAUSE_MS = 200;
/** After this time without the servers, it starts with the routes that it has saved. */
const START_WAIT_MS = 3_000;
/** The defaults of Steppe, Docker and Podman. A bridge is not listed before its first task runs. */
const BRIDGE_RANGES = ['172.26.64.0/20', '172.17.0.0/16', '10.88.0.0/16'];
const BRIDGE = /^(?:steppe|nomad|docker|podman|cni|br-[\da-f]{12}$)/;

interface ControllerOptions {
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  readonly server: string;
  readonly allocId: string;
  readonly issuerPort: number;
  readonly defaultCertificate: KeyPair;
}

interface ControllerDeps {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps the proxy supplied with routes and certificates. No request passes through it. */
export class Controller {
  readonly #options: ControllerOptions;
  readonly #deps: ControllerDeps;
  readonly #store: CertificateStore;
  readonly #catalog = new CatalogServer();
  readonly #schedule = new OrderSchedule(readState(RECENT_FILE, ORDERS) ?? []);
  readonly #duties: Readonly<Record<'publish' | 'keep' | 'save' | 'order' | 'lookUp', Duty>>;
  #table: RouteTable | undefined = readState(ROUTES_FILE, ROUTE_TABLE);
  readonly #awaited = new Set(['routes', 'certificates']);
  #holders: readonly Holder[] = readState(HOLDERS_FILE, HOLDERS) ?? [];
  #isListening = false;
  #problems: ReadonlySet<string> = new Set();
  #due: readonly string[] = [];

  constructor(options: ControllerOptions, deps: ControllerDeps) {
    this.#options = options;
    this.#deps = deps;
    const { server, allocId } = options;
    this.#store = new CertificateStore(
      { directory: VOLUME_DIRECTORY, server, storage: issuerStorage(authorityOf(server), allocId) },
      deps.client,
    );
    const duty = (task: string, intervalMs: number, round: () => Promise<void>): Duty =>
      new Duty({ task, intervalMs, round, retry: RETRY }, deps);
    this.#duties = {
      publish: duty('configure the proxy', MINUTE_MS, () => this.#publish()),
      // A slow disk must not delay the next change of instances.
      keep: duty('save the routes', 24 * 60 * MINUTE_MS, () => this.#keep()),
      save: duty('exchange certificates with the servers', 24 * 60 * MINUTE_MS, () => this.#save()),
      order: duty('order certificates', MINUTE_MS, () => this.#order()),
      lookUp: duty('look up domains', MINUTE_MS / 4, () => this.#lookUp()),
    };
  }

  start(): void {
    const { client, clock } = this.#deps;
    const { publish, keep, save } = this.#duties;
    writeOrders([]);
    this.#store.readIssued(this.#preference);
    watch(VOLUME_DIRECTORY, (_, name) => {
      if (name?.startsWith('issuer-') !== true) return;
      this.#store.readIssued(this.#preference);
      publish.wake();
      save.wake();
    });
    if (this.#table !== undefined) clock.setTimer(START_WAIT_MS, () => this.#arrive(...this.#awaited));
    for (const duty of Object.values(this.#duties)) duty.start();
    this.#follow(
      'watch the certificates',
      () => client.watch('/v1/vars', { prefix: 'certificates/' }),
      () => save.wake(),
    );
    this.#follow(
      'watch the routes',
      () => client.watch('/v1/steppe/ingress/routes', { namespace: '*' }),
      (table) => {
        this.#table = withRechecked(v.parse(ROUTE_TABLE, table), this.#table);
        this.#arrive('routes');
        keep.wake();
      },
    );
  }

  get #preference(): Preference {
    return { authority: authorityOf(this.#options.server), nowMs: this.#deps.clock.now() };
  }

  #follow(task: string, values: () => AsyncIterable<unknown>, onValue: (value: unknown) => void): void {
    const round = async (): Promise<void> => {
      for await (const value of values()) {
        onValue(value);
        await sleep(this.#deps.clock, READ_PAUSE_MS);
      }
    };
    new Duty({ task, round, retry: RETRY }, this.#deps).start();
  }

  #arrive(...subjects: readonly string[]): void {
    for (const each of subjects) this.#awaited.delete(each);
    this.#duties.publish.wake();
  }

  async #publish(): Promise<void> {
    const table = this.#table;
    if (table === undefined || this.#awaited.size > 0) return;
    const problems = new Set<string>();
    const context = { holders: this.#holders, nowMs: this.#deps.clock.now(), certificates: this.#store.all };
    const { entries, hosts, holders } = catalogOf(table, (problem) => problems.add(problem), context);
    this.#holders = holders;
    // This comes first, so that a full disk does not freeze the routes.
    this.#catalog.publish(entries);
    for (const problem of problems)
      if (!this.#problems.has(problem)) this.#deps.logger.warn('a tag has no effect', { problem });
    this.#problems = problems;
    // The choice must hold until the next round.
    const preference = { ...this.#preference, nowMs: this.#deps.clock.now() + MINUTE_MS };
    const { all } = this.#store;
    // A rule with a pattern names no host, but can match those of the user's certificates.
    const own = all.flatMap(({ authority, names }) => (authority === '' ? names : []));
    const chosen = chooseCertificates(all, [...hosts, ...own], preference);
    const certificates = [...new Set(chosen.values())];
    writeState(
      PROXY_FILE,
      proxyConfig(table, { ...this.#options, certificates, localRanges: [...BRIDGE_RANGES, ...readLocalRanges()] }),
    );
    if (!this.#isListening) await this.#catalog.listen(CATALOG_SOCKET);
    this.#isListening = true;
    this.#due = hosts.filter((host) => isDue(chosen.get(host), preference));
    this.#duties.order.wake();
  }

  async #keep(): Promise<void> {
    if (this.#table !== undefined) await replaceFile(ROUTES_FILE, JSON.stringify(this.#table), { flush: 'file' });
    await replaceFile(HOLDERS_FILE, JSON.stringify(this.#holders), { flush: 'file' });
  }

  async #save(): Promise<void> {
    await this.#store.readVariables();
    this.#arrive('certificates');
    await this.#store.writeVariables(this.#preference);
  }

  async #order(): Promise<void> {
    const { clock, logger } = this.#deps;
    const { issuerPort } = this.#options;
    if (this.#due.length > 0) await awaitIssuer(issuerPort, clock);
    const hosts = this.#schedule.take(this.#due, clock.now());
    if (hosts.length === 0) return;
    writeState(RECENT_FILE, this.#schedule.recent);
    logger.info('ordering certificates', { hosts });
    this.#duties.lookUp.wake();
    await placeOrders(hosts, issuerPort, clock);
  }

  async #lookUp(): Promise<void> {
    for (const host of this.#due) {
      const found = await lookUpHost(host).catch(() => []);
      this.#schedule.noticeAddresses(
        host,
        found.map(({ address }) => address),
      );
    }
    this.#duties.order.wake();
  }
}

/** The connections of other nodes' tasks have the addresses of those nodes. */
const readLocalRanges = (): readonly string[] =>
  Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
    all.map(({ address, cidr }) => (BRIDGE.test(name) && cidr) || address),
  );
