import type { ApiClient } from '@steppe/api';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { Duty, lookUpHost, rateLimitedLogger, replaceFile, retry } from '@steppe/runtime/internal';
import { networkInterfaces } from 'node:os';
import * as v from 'valibot';
import { authorityOf, chooseCertificates, dueTimes, type Preference } from '../job/certificates.js';
import { CATALOG_SOCKET, ORDER_WAITS, PROXY_FILE, VOLUME_DIRECTORY } from '../job/layout.js';
import { AcmeClient, type AcmeSettings } from './acme-client.js';
import { CatalogServer } from './catalog-server.js';
import { catalogOf } from './catalog.js';
import { CertificateStore, SPARE_FILE_MS, type Usage } from './certificate-store.js';
import { ChallengeServer } from './challenge-server.js';
import { HOLDERS, type Holder } from './host-holders.js';
import { Issuer } from './issuer.js';
import { proxyConfig, type KeyPair } from './proxy-config.js';
import type { RequestLog } from './request-log.js';
import { ROUTE_TABLE, policyIn, withRechecked, type RouteTable } from './route-table.js';
import { readState, writeState } from './state-file.js';
import { STICKY_PAUSE_MS, StickyWatch } from './sticky-watch.js';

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
/** For each message of each namespace. */
const LOG_RATE = { burst: 50, perSecond: 1 / 60 };

interface ControllerOptions {
  readonly acme: AcmeSettings;
  readonly defaultCertificate: KeyPair;
}

interface ControllerDeps {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Without it, the proxy reports no requests. */
  readonly requests?: RequestLog | undefined;
}

/** Keeps the proxy supplied with routes and certificates. No request passes through it. */
export class Controller {
  readonly #options: ControllerOptions;
  readonly #deps: ControllerDeps;
  readonly #store: CertificateStore;
  readonly #catalog = new CatalogServer();
  readonly #sticky = new StickyWatch();
  readonly #challenges: ChallengeServer;
  readonly #issuer: Issuer;
  readonly #duties: Readonly<Record<'publish' | 'keep' | 'save', Duty>>;
  readonly #loggers = new Map<string, Logger>();
  #issuerPort = 0;
  #table: RouteTable | undefined = readState(ROUTES_FILE, ROUTE_TABLE);
  readonly #awaited = new Set(['routes', 'certificates']);
  #holders: readonly Holder[] = readState(HOLDERS_FILE, HOLDERS) ?? [];
  #isListening = false;
  #problems: ReadonlySet<string> = new Set();
  #usage: Usage | undefined;
  /** From what the file of the proxy was made, and when. Cleared when the certificates change. */
  #written: { readonly input: string; readonly atMs: number } | undefined;

  constructor(options: ControllerOptions, deps: ControllerDeps) {
    this.#options = options;
    this.#deps = deps;
    const { server } = options.acme;
    this.#store = new CertificateStore({ directory: VOLUME_DIRECTORY, server }, deps.client, this.#preference);
    this.#challenges = new ChallengeServer(options.defaultCertificate, (host) =>
      this.#issuer.isWaiting(host) ? ORDER_WAITS : undefined,
    );
    this.#issuer = new Issuer(
      { server, file: RECENT_FILE },
      {
        ...deps,
        loggerOf: (namespace) => this.#loggerOf(namespace),
        acme: new AcmeClient(options.acme, { ...deps, answers: this.#challenges.answers }),
        lookUp: lookUpHost,
        prepare: () => this.#prepareOrders(),
        onIssued: (certificate) => {
          this.#store.add(certificate);
          this.#written = undefined;
          for (const duty of Object.values(this.#duties)) duty.wake();
        },
      },
    );
    const duty = (task: string, intervalMs: number, round: () => Promise<void>): Duty =>
      new Duty({ task, intervalMs, round, retry: RETRY }, deps);
    this.#duties = {
      publish: duty('configure the proxy', MINUTE_MS, () => this.#publish()),
      // A slow disk must not delay the next change of instances.
      keep: duty('save the routes and new certificates', 24 * 60 * MINUTE_MS, () => this.#keep()),
      save: duty('exchange certificates with the servers', SPARE_FILE_MS, () => this.#save()),
    };
  }

  async start(): Promise<void> {
    const { client, clock } = this.#deps;
    const { keep, save } = this.#duties;
    this.#issuerPort = await this.#challenges.listen();
    this.#issuer.start();
    if (this.#table !== undefined) clock.setTimer(START_WAIT_MS, () => this.#arrive(...this.#awaited));
    for (const duty of Object.values(this.#duties)) duty.start();
    const probing = { task: 'probe the instances of sticky apps', intervalMs: STICKY_PAUSE_MS };
    new Duty({ ...probing, round: () => this.#probe() }, this.#deps).start();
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
    return { authority: authorityOf(this.#options.acme.server), nowMs: this.#deps.clock.now() };
  }

  /** No namespace can push the lines of another out of the log. */
  #loggerOf(namespace: string): Logger {
    const logger = this.#loggers.get(namespace) ?? rateLimitedLogger(this.#deps.logger, this.#deps.clock, LOG_RATE);
    this.#loggers.set(namespace, logger);
    return logger;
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

  async #probe(): Promise<void> {
    if (this.#table !== undefined && (await this.#sticky.probe(this.#table))) this.#duties.publish.wake();
  }

  async #publish(): Promise<void> {
    const table = this.#table;
    if (table === undefined || this.#awaited.size > 0) return;
    const problems = new Set<string>();
    const context = { holders: this.#holders, nowMs: this.#deps.clock.now(), certificates: this.#store.all };
    const { entries, hosts, hostsByNamespace, holders } = catalogOf(
      this.#sticky.withoutRefusing(table),
      (problem) => problems.add(problem),
      context,
    );
    this.#holders = holders;
    this.#deps.requests?.route(table.Apps);
    // This comes first, so that a full disk does not freeze the routes.
    this.#catalog.publish(entries);
    for (const problem of problems)
      if (!this.#problems.has(problem)) this.#loggerOf(namespaceOf(problem)).warn('a tag has no effect', { problem });
    this.#problems = problems;
    const localRanges = [...BRIDGE_RANGES, ...readLocalRanges()];
    // Most changes concern only instances, and must not cost more for many certificates.
    const input = JSON.stringify([table.NodeAddresses, table.Namespaces, [...hostsByNamespace], localRanges]);
    const atMs = this.#deps.clock.monotonic();
    if (input !== this.#written?.input || atMs - this.#written.atMs >= MINUTE_MS / 2) {
      this.#supplyCertificates(table, { hosts, hostsByNamespace }, localRanges);
      this.#written = { input, atMs };
    }
    if (!this.#isListening) await this.#catalog.listen(CATALOG_SOCKET);
    this.#isListening = true;
  }

  /** Writes the file of the proxy, and tells the issuer when each host needs a certificate. */
  #supplyCertificates(
    table: RouteTable,
    { hosts, hostsByNamespace }: Pick<ReturnType<typeof catalogOf>, 'hosts' | 'hostsByNamespace'>,
    localRanges: readonly string[],
  ): void {
    // The choice must hold until the next one.
    const preference = { ...this.#preference, nowMs: this.#deps.clock.now() + 1.5 * MINUTE_MS };
    const { all } = this.#store;
    // A rule with a pattern names no host, but can match those of the user's certificates.
    const own = all.flatMap(({ authority, names }) => (authority === '' ? names : []));
    const chosen = chooseCertificates(all, [...hosts, ...own], preference);
    const certificates = [...new Set(chosen.values())];
    const { defaultCertificate } = this.#options;
    writeState(
      PROXY_FILE,
      proxyConfig(table, { certificates, defaultCertificate, issuerPort: this.#issuerPort, localRanges }),
    );
    const withHosts = [...hostsByNamespace].filter(([, { length }]) => length > 0);
    const spares = new Map(withHosts.map(([name]) => [name, policyIn(table, name).Domains]));
    this.#usage = { presented: certificates, hosts, spares };
    const dueOf = dueTimes(this.#store.all, preference.authority);
    const served = [...(table.Namespaces ?? []).map(({ Name }) => Name), ...hostsByNamespace.keys()];
    this.#issuer.want(
      withHosts.flatMap(([namespace, ofNamespace]) => ofNamespace.map((host) => ({ host, namespace, ...dueOf(host) }))),
      new Map(served.map((name) => [name, policyIn(table, name).Orders])),
    );
  }

  async #keep(): Promise<void> {
    this.#store.saveOwnState();
    if (this.#table !== undefined) await replaceFile(ROUTES_FILE, JSON.stringify(this.#table), { flush: 'file' });
    await replaceFile(HOLDERS_FILE, JSON.stringify(this.#holders), { flush: 'file' });
  }

  async #save(): Promise<void> {
    await this.#store.readVariables();
    this.#written = undefined;
    this.#arrive('certificates');
    await this.#store.writeVariables(this.#preference);
    if (this.#usage !== undefined) await this.#store.prune(this.#usage, this.#deps.clock.now());
  }

  async #prepareOrders(): Promise<string> {
    const { clock } = this.#deps;
    // The proxy starts after the controller.
    await retry({ clock, backoff: { baseMs: 50, maxMs: 500 }, maxAttempts: 60 }, () => this.#challenges.probe(clock));
    const key = this.#store.requireAccountKey();
    if (this.#store.hasUnsavedAccount) this.#duties.save.wake();
    return key;
  }
}

/** A problem begins with a service or a namespace. */
const namespaceOf = (problem: string): string => /^(?:the )?\w{1,20} ([\w-]{1,128})/.exec(problem)?.[1] ?? '';

/** The connections of other nodes' tasks have the addresses of those nodes. */
const readLocalRanges = (): readonly string[] =>
  Object.entries(networkInterfaces()).flatMap(([name, all = []]) =>
    all.map(({ address, cidr }) => (BRIDGE.test(name) && cidr) || address),
  );
