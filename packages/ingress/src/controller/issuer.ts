import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { authorityOf, parseCertificate, type Certificate } from '../job/certificates.js';
import { AcmeError, type AcmeClient } from './acme-client.js';
import { ORDERS, OrderSchedule, type CertificateNeed, type OrderQuotas } from './order-schedule.js';
import type { KeyPair } from './proxy-config.js';
import { readState, writeState } from './state-file.js';

/** The interval is short enough to renew a certificate that is valid for only a minute. */
const ORDER_INTERVAL_MS = 5_000;
const LOOKUP_INTERVAL_MS = 15_000;
/** The most hosts of one namespace that a round looks up. */
const MAX_LOOKUPS = 20;
const REMINDER_MS = 600_000;

/** A host of a namespace, and the time from which it needs a certificate. */
export type CertificateDemand = CertificateNeed & { readonly dueMs: number };

interface IssuerOptions {
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  readonly server: string;
  /** The file in which the recent orders outlast a restart. */
  readonly file: string;
}

interface IssuerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly loggerOf: (namespace: string) => Logger;
  readonly acme: Pick<AcmeClient, 'open' | 'order' | 'close'>;
  /** Waits until challenges can be answered, and resolves with the key of the ACME account. */
  readonly prepare: () => Promise<string>;
  readonly lookUp: (host: string) => Promise<readonly { readonly address: string }[]>;
  /** Stores a certificate on the disk before it returns, if the disk allows that. */
  readonly onIssued: (certificate: Certificate) => void;
}

/** Orders certificates when they are due, and the schedule allows it. */
export class Issuer {
  readonly #options: IssuerOptions;
  readonly #deps: IssuerDeps;
  readonly #schedule: OrderSchedule;
  readonly #duties: Readonly<Record<'order' | 'lookUp', Duty>>;
  #demands: readonly CertificateDemand[] = [];
  #quotas: OrderQuotas = new Map();
  #waiting: ReadonlySet<string> = new Set();
  /** The times before which hosts are not renewed, because a backdated certificate can be due on arrival. */
  readonly #renewNotBeforeMs = new Map<string, number>();
  /** When the log last warned that the orders of each namespace wait. */
  readonly #warnedAtMs = new Map<string, number>();
  /** The namespaces whose lookups are under way. */
  readonly #lookingUp = new Set<string>();
  readonly #lookedUpAtMs = new Map<string, number>();

  constructor(options: IssuerOptions, deps: IssuerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#schedule = new OrderSchedule(readState(options.file, ORDERS) ?? []);
    const retry = { baseMs: 250, maxMs: 15_000 };
    this.#duties = {
      order: new Duty(
        { task: 'order certificates', intervalMs: ORDER_INTERVAL_MS, retry, round: () => this.#order() },
        deps,
      ),
      lookUp: new Duty(
        { task: 'look up domains', intervalMs: LOOKUP_INTERVAL_MS, round: () => this.#startLookups() },
        deps,
      ),
    };
  }

  start(): void {
    for (const duty of Object.values(this.#duties)) duty.start();
  }

  /**
   * Replaces the hosts that need certificates. A busy region causes many calls, so only a new host that is due starts a
   * round at once.
   */
  setDemands(demands: readonly CertificateDemand[], quotas: OrderQuotas): void {
    const known = new Set(this.#demands.map(({ host }) => host));
    this.#demands = demands;
    this.#quotas = quotas;
    const nowMs = this.#deps.clock.now();
    if (demands.some(({ host, dueMs }) => dueMs <= nowMs && !known.has(host))) this.#duties.order.wake();
  }

  /** Whether a quota holds back the order for a host. */
  isWaiting(host: string): boolean {
    return this.#waiting.has(host);
  }

  async #order(): Promise<void> {
    const { clock, logger, acme, prepare } = this.#deps;
    if (this.#plan().length === 0) return;
    // No order is recorded before this succeeds, so an outage of the proxy or of the authority uses up no quota.
    const session = await acme.open(await prepare());
    const next = this.#plan();
    for (const need of next) {
      this.#schedule.begin(need, clock.now());
      void this.#settle(need, acme.order(session, need.host));
    }
    if (next.length > 0) logger.info('ordering certificates', { hosts: next.map(({ host }) => host) });
    this.#saveRecent();
    this.#startLookups(new Set(next.map(({ host }) => host)));
  }

  #plan(): readonly CertificateNeed[] {
    const nowMs = this.#deps.clock.now();
    for (const [host, untilMs] of this.#renewNotBeforeMs) if (untilMs <= nowMs) this.#renewNotBeforeMs.delete(host);
    const needs = this.#demands.filter(
      ({ host, dueMs, isRenewal }) => dueMs <= nowMs && !(isRenewal && this.#renewNotBeforeMs.has(host)),
    );
    const { next, waiting } = this.#schedule.plan(needs, this.#quotas, nowMs);
    this.#waiting = new Set(waiting.map(({ host }) => host));
    this.#warnOfWaiting(waiting, nowMs);
    return next;
  }

  #warnOfWaiting(waiting: readonly CertificateNeed[], nowMs: number): void {
    for (const [namespace, atMs] of this.#warnedAtMs)
      if (Math.abs(nowMs - atMs) > REMINDER_MS) this.#warnedAtMs.delete(namespace);
    for (const { namespace } of waiting) {
      if (this.#warnedAtMs.has(namespace)) continue;
      this.#warnedAtMs.set(namespace, nowMs);
      this.#deps.logger.warn('orders wait, because a namespace has had its part of this hour', {
        namespace,
        waiting: waiting.filter((each) => each.namespace === namespace).length,
        share: this.#quotas.get(namespace),
      });
    }
  }

  /** Records the outcome of an order. It never rejects. */
  async #settle({ host, namespace }: CertificateNeed, order: Promise<KeyPair>): Promise<void> {
    const { clock, loggerOf, acme, onIssued } = this.#deps;
    try {
      const certificate = parseCertificate({
        ...(await order),
        authority: authorityOf(this.#options.server),
        namespace,
      });
      if (certificate !== undefined) onIssued(certificate);
      acme.close(host);
      if (certificate === undefined) throw new Error('the certificate cannot be read');
      const leftMs = certificate.untilMs - clock.now();
      if (leftMs <= 0) throw new Error('by the clock of this node, the new certificate has expired');
      this.#renewNotBeforeMs.set(host, clock.now() + leftMs / 2);
      this.#demands = this.#demands.filter((each) => each.host !== host);
      this.#schedule.succeed(host);
      this.#saveRecent();
    } catch (error) {
      this.#schedule.fail(host, error instanceof AcmeError ? error.retryAfterMs : 0);
      loggerOf(namespace).warn('an order has failed', { host, error });
    }
    this.#duties.order.wake();
  }

  /** A failure is only logged, because a full disk must not stop orders. */
  #saveRecent(): void {
    try {
      writeState(this.#options.file, this.#schedule.recent);
    } catch (error) {
      this.#deps.logger.warn('failed to save the recent orders', { error });
    }
  }

  /**
   * Looks up the hosts whose orders have failed, because a change of their addresses ends their backoff. Each namespace
   * has its own batch, so slow names delay no other. The hosts that have waited longest come first.
   * @param only - the hosts to look up instead
   */
  #startLookups(only?: ReadonlySet<string>): void {
    for (const host of this.#lookedUpAtMs.keys()) if (!this.#schedule.hasTried(host)) this.#lookedUpAtMs.delete(host);
    const tried = this.#demands
      .filter(({ host }) => (only ? only.has(host) : this.#schedule.hasTried(host)))
      .toSorted((a, b) => (this.#lookedUpAtMs.get(a.host) ?? -1) - (this.#lookedUpAtMs.get(b.host) ?? -1));
    const batches = new Map<string, readonly string[]>();
    for (const { host, namespace } of tried) {
      const batch = batches.get(namespace) ?? [];
      if (batch.length < MAX_LOOKUPS && !this.#lookingUp.has(namespace)) batches.set(namespace, [...batch, host]);
    }
    for (const [namespace, hosts] of batches) void this.#lookUpAll(namespace, hosts);
  }

  async #lookUpAll(namespace: string, hosts: readonly string[]): Promise<void> {
    const { clock, lookUp } = this.#deps;
    this.#lookingUp.add(namespace);
    for (const host of hosts) {
      const found = await lookUp(host).catch(() => []);
      this.#lookedUpAtMs.set(host, clock.monotonic());
      this.#schedule.noticeAddresses(
        host,
        found.map(({ address }) => address),
      );
    }
    this.#lookingUp.delete(namespace);
  }
}
