import type { ApiClient } from '@steppe/api';
import { APPLIED_INDEX_SOCKET, FAILING_APPS_SOCKET } from '@steppe/domain/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { Duty, lookUpHost, rateLimitedLogger, replaceFile, retry } from '@steppe/runtime/internal';
import * as v from 'valibot';
import { chooseCertificates, dueTimes, type Preference } from '../job/certificate-choice.js';
import { authorityOf, type Certificate } from '../job/certificates.js';
import { CATALOG_SOCKET, ORDER_WAITS, PROXY_FILE, VOLUME_DIRECTORY } from '../job/layout.js';
import { AcmeClient, type AcmeSettings } from './acme-client.js';
import { readAppliedIndex } from './applied-index.js';
import { CatalogServer } from './catalog-server.js';
import { catalogOf, type Catalog } from './catalog.js';
import { CertificateStore, UNUSED_FILE_MS, type CertificateUsage } from './certificate-store.js';
import { ChallengeServer } from './challenge-server.js';
import { readCounters, serveFailingApps } from './counter-exchange.js';
import { HOLDERS, type Holder } from './host-holders.js';
import { Issuer } from './issuer.js';
import { readLocalRanges } from './local-ranges.js';
import { OpenOrders } from './open-orders.js';
import { proxyConfig, type KeyPair } from './proxy-config.js';
import { READ_INTERVAL_MS, RequestCounters } from './request-counters.js';
import type { RequestLog } from './request-log.js';
import { keepPendingInService, policyIn, ROUTE_TABLE, type RouteTable } from './route-table.js';
import { serveOnSocket } from './socket-server.js';
import { readState, writeState } from './state-file.js';
import { PROBE_INTERVAL_MS, StickyWatch } from './sticky-watch.js';
import { TagCache } from './tag-cache.js';

const ROUTES_FILE = `${VOLUME_DIRECTORY}/routes.json`;
const RECENT_FILE = `${VOLUME_DIRECTORY}/recent-orders.json`;
const OPEN_ORDERS_FILE = `${VOLUME_DIRECTORY}/open-orders.json`;
const HOLDERS_FILE = `${VOLUME_DIRECTORY}/host-holders.json`;
const RETRY = { baseMs: 250, maxMs: 2_000 };
const MINUTE_MS = 60_000;
/** The pause after each reply of a watch, which limits what a busy region costs the servers. */
const READ_PAUSE_MS = 200;
/** If the servers have not answered after this time, the controller starts with the routes that it has saved. */
const START_WAIT_MS = 3_000;
/** The rate limit for each log message of each namespace. */
const LOG_RATE = { burst: 50, perSecond: 1 / 60 };
/** Certificates are chosen again at the first publication after `refreshMs`, which comes within another minute. */
const CERTIFICATE_CHOICE = { refreshMs: MINUTE_MS / 2, lifetimeMs: 1.5 * MINUTE_MS };

/** What the controller reads from the servers before it configures the proxy for the first time. */
type Input = 'routes' | 'certificates';

interface ControllerOptions {
  readonly acme: AcmeSettings;
  readonly defaultCertificate: KeyPair;
}

interface ControllerDeps {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The request log; `undefined` if it is turned off. */
  readonly requests?: RequestLog | undefined;
}

/** Keeps the proxy supplied with routes and certificates. No request passes through it. */
export class Controller {
  readonly #options: ControllerOptions;
  readonly #deps: ControllerDeps;
  readonly #store: CertificateStore;
  readonly #catalog = new CatalogServer();
  readonly #sticky = new StickyWatch();
  readonly #tags = new TagCache();
  readonly #challenges: ChallengeServer;
  readonly #counters: RequestCounters;
  readonly #issuer: Issuer;
  readonly #duties: Readonly<Record<'publish' | 'persist' | 'sync', Duty>>;
  readonly #loggers = new Map<string, Logger>();
  #issuerPort = 0;
  #table: RouteTable | undefined = readState(ROUTES_FILE, ROUTE_TABLE);
  readonly #pendingInputs = new Set<Input>(['routes', 'certificates']);
  #holders: readonly Holder[] = readState(HOLDERS_FILE, HOLDERS) ?? [];
  #isListening = false;
  #routerPrefix: 'r' | 's' = 'r';
  #loggedProblems: ReadonlyMap<string, string> = new Map();
  #usage: CertificateUsage | undefined;
  /** The input from which the proxy's file was last written, and when. It is cleared when the certificates change. */
  #proxyFile: { readonly input: string; readonly atMs: number } | undefined;

  constructor(options: ControllerOptions, deps: ControllerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#counters = new RequestCounters(deps.clock);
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
        acme: new AcmeClient(options.acme, {
          ...deps,
          answers: this.#challenges.answers,
          orders: new OpenOrders(OPEN_ORDERS_FILE, deps),
        }),
        lookUp: lookUpHost,
        prepare: () => this.#prepareOrders(),
        onIssued: (certificate) => this.#accept(certificate),
      },
    );
    const duty = (task: string, intervalMs: number, round: () => Promise<void>): Duty =>
      new Duty({ task, intervalMs, round, retry: RETRY }, deps);
    this.#duties = {
      publish: duty('configure the proxy', MINUTE_MS, () => this.#publish()),
      // Saving is a duty of its own, so that a slow disk does not delay the next change of instances.
      persist: duty('save the routes and new certificates', 24 * 60 * MINUTE_MS, () => this.#persist()),
      sync: duty('exchange certificates with the servers', UNUSED_FILE_MS, () => this.#syncCertificates()),
    };
  }

  async start(): Promise<void> {
    const { client, clock } = this.#deps;
    const { persist, sync } = this.#duties;
    this.#issuerPort = await this.#challenges.listen();
    this.#issuer.start();
    if (this.#table !== undefined) clock.setTimer(START_WAIT_MS, () => this.#markLoaded(...this.#pendingInputs));
    for (const duty of Object.values(this.#duties)) duty.start();
    const probing = { task: 'probe the instances of sticky apps', intervalMs: PROBE_INTERVAL_MS };
    new Duty({ ...probing, round: () => this.#probe() }, this.#deps).start();
    const counting = { task: 'read the counters of the proxy', intervalMs: READ_INTERVAL_MS, retry: RETRY };
    new Duty({ ...counting, round: () => this.#count() }, this.#deps).start();
    // The routes do not depend on these sockets, so a failure is only logged.
    await serveOnSocket(`/${APPLIED_INDEX_SOCKET}`, (_, response) => {
      void readAppliedIndex(this.#catalog, clock).then((index) => response.end(`${index}`));
    }).catch((error: unknown) => this.#deps.logger.warn('failed to serve the applied index', { error }));
    await serveFailingApps(this.#counters, `/${FAILING_APPS_SOCKET}`).catch((error: unknown) =>
      this.#deps.logger.warn('failed to serve the counters', { error }),
    );
    this.#watch(
      'watch the certificates',
      () => client.watch('/v1/vars', { prefix: 'certificates/' }),
      () => sync.wake(),
    );
    this.#watch(
      'watch the routes',
      () => client.watch('/v1/steppe/ingress/routes', { namespace: '*' }),
      (table) => {
        this.#table = keepPendingInService(v.parse(ROUTE_TABLE, table), this.#table);
        this.#markLoaded('routes');
        persist.wake();
      },
    );
  }

  get #preference(): Preference {
    return { authority: authorityOf(this.#options.acme.server), nowMs: this.#deps.clock.now() };
  }

  /** Each namespace has its own rate limit, so that none can push the lines of another out of the log. */
  #loggerOf(namespace: string): Logger {
    const logger = this.#loggers.get(namespace) ?? rateLimitedLogger(this.#deps.logger, this.#deps.clock, LOG_RATE);
    this.#loggers.set(namespace, logger);
    return logger;
  }

  #watch(task: string, values: () => AsyncIterable<unknown>, onValue: (value: unknown) => void): void {
    const round = async (): Promise<void> => {
      for await (const value of values()) {
        onValue(value);
        await sleep(this.#deps.clock, READ_PAUSE_MS);
      }
    };
    new Duty({ task, round, retry: RETRY }, this.#deps).start();
  }

  #accept(certificate: Certificate): void {
    this.#store.add(certificate);
    this.#proxyFile = undefined;
    for (const duty of Object.values(this.#duties)) duty.wake();
    try {
      // The order is forgotten next, so a power cut must not take the certificate too.
      this.#store.saveOwnState();
    } catch (error) {
      this.#deps.logger.warn('failed to save a new certificate', { error });
    }
  }

  #markLoaded(...inputs: readonly Input[]): void {
    for (const each of inputs) this.#pendingInputs.delete(each);
    this.#duties.publish.wake();
  }

  async #probe(): Promise<void> {
    if (this.#table !== undefined && (await this.#sticky.probe(this.#table))) this.#duties.publish.wake();
  }

  async #count(): Promise<void> {
    const { clock } = this.#deps;
    // The proxy starts after the controller, and needs a moment to learn the host of its metrics.
    await retry({ clock, backoff: { baseMs: 100, maxMs: 250 }, maxAttempts: 80 }, () =>
      readCounters(this.#counters, clock),
    );
    if (!this.#counters.areTooMany) return;
    // The proxy reports the counters of a router that is gone once more, so no request is missed.
    this.#routerPrefix = this.#routerPrefix === 'r' ? 's' : 'r';
    this.#duties.publish.wake();
  }

  async #publish(): Promise<void> {
    const table = this.#table;
    if (table === undefined || this.#pendingInputs.size > 0) return;
    const problems = new Map<string, string>();
    const context = {
      holders: this.#holders,
      nowMs: this.#deps.clock.now(),
      certificates: this.#store.all,
      routerPrefix: this.#routerPrefix,
      confine: this.#tags.confine,
    };
    const { entries, hosts, hostsByNamespace, holders } = catalogOf(
      this.#sticky.withoutRefusing(table),
      (problem, namespace) => problems.set(problem, namespace),
      context,
    );
    this.#tags.sweep();
    this.#holders = holders;
    this.#counters.route(table.Apps);
    this.#deps.requests?.route(table.Apps);
    // The catalog is published before any file is written, so that a full disk does not freeze the routes.
    this.#catalog.publish(entries, table.Index ?? 0);
    this.#logNewProblems(problems);
    const localRanges = readLocalRanges();
    // Most changes concern only instances. They skip the certificates, so that their cost does not grow with the number
    // of those.
    const input = JSON.stringify([table.NodeAddresses, table.Namespaces, [...hostsByNamespace], localRanges]);
    const atMs = this.#deps.clock.monotonic();
    if (input !== this.#proxyFile?.input || atMs - this.#proxyFile.atMs >= CERTIFICATE_CHOICE.refreshMs) {
      this.#supplyCertificates(table, { hosts, hostsByNamespace }, localRanges);
      this.#proxyFile = { input, atMs };
    }
    if (!this.#isListening) await this.#catalog.listen(CATALOG_SOCKET);
    this.#isListening = true;
  }

  /** @param problems - the namespace of each problem that the tags have now */
  #logNewProblems(problems: ReadonlyMap<string, string>): void {
    for (const [problem, namespace] of problems)
      if (!this.#loggedProblems.has(problem)) this.#loggerOf(namespace).warn('a tag has no effect', { problem });
    this.#loggedProblems = problems;
  }

  /** Writes the file of the proxy, and tells the issuer when each host needs a certificate. */
  #supplyCertificates(
    table: RouteTable,
    { hosts, hostsByNamespace }: Pick<Catalog, 'hosts' | 'hostsByNamespace'>,
    localRanges: readonly string[],
  ): void {
    // A certificate that would expire before the next choice counts as expired.
    const preference = { ...this.#preference, nowMs: this.#deps.clock.now() + CERTIFICATE_CHOICE.lifetimeMs };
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
    const maxUnused = new Map(withHosts.map(([name]) => [name, policyIn(table, name).Domains]));
    this.#usage = { presented: certificates, hosts, maxUnused };
    const dueOf = dueTimes(all, preference.authority);
    const served = [...(table.Namespaces ?? []).map(({ Name }) => Name), ...hostsByNamespace.keys()];
    this.#issuer.setDemands(
      withHosts.flatMap(([namespace, ofNamespace]) => ofNamespace.map((host) => ({ host, namespace, ...dueOf(host) }))),
      new Map(served.map((name) => [name, policyIn(table, name).Orders])),
    );
  }

  async #persist(): Promise<void> {
    this.#store.saveOwnState();
    if (this.#table !== undefined) await replaceFile(ROUTES_FILE, JSON.stringify(this.#table), { flush: 'file' });
    await replaceFile(HOLDERS_FILE, JSON.stringify(this.#holders), { flush: 'file' });
  }

  async #syncCertificates(): Promise<void> {
    await this.#store.readVariables();
    this.#proxyFile = undefined;
    this.#markLoaded('certificates');
    await this.#store.writeVariables(this.#preference);
    if (this.#usage !== undefined) await this.#store.prune(this.#usage, this.#deps.clock.now());
  }

  /** Waits until challenges reach the controller, and returns the key of the ACME account. */
  async #prepareOrders(): Promise<string> {
    const { clock } = this.#deps;
    // The proxy starts after the controller.
    await retry({ clock, backoff: { baseMs: 50, maxMs: 500 }, maxAttempts: 60 }, () => this.#challenges.probe(clock));
    const key = this.#store.requireAccountKey();
    if (this.#store.hasUnsavedAccount) this.#duties.sync.wake();
    return key;
  }
}
