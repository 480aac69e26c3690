import type { Clock, Logger } from '@steppe/runtime';
import { Duty } from '@steppe/runtime/internal';
import { authorityOf, parseCertificate, type Certificate } from '../job/certificates.js';
import { AcmeError, type AcmeClient } from './acme-client.js';
import { ORDERS, OrderSchedule, type Need, type Shares } from './order-schedule.js';
import type { KeyPair } from './proxy-config.js';
import { readState, writeState } from './state-file.js';

/** Short enough for certificates of a minute. */
const ORDER_PAUSE_MS = 5_000;
const LOOKUP_PAUSE_MS = 15_000;
/** For each namespace, between two pauses. */
const LOOKUPS = 20;
const REMINDER_MS = 600_000;

/** A host of a namespace, and the time from which it needs a certificate. */
export type ScheduledNeed = Need & { readonly dueMs: number };

interface IssuerOptions {
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  readonly server: string;
  /** Where it keeps the recent orders. */
  readonly file: string;
}

interface IssuerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly loggerOf: (namespace: string) => Logger;
  readonly acme: Pick<AcmeClient, 'open' | 'order'>;
  /** Resolves with the key of the account, if a challenge would arrive. */
  readonly prepare: () => Promise<string>;
  readonly lookUp: (host: string) => Promise<readonly { readonly address: string }[]>;
  readonly onIssued: (certificate: Certificate) => void;
}

/** Orders certificates when they are due, and the schedule allows it. */
export class Issuer {
  readonly #options: IssuerOptions;
  readonly #deps: IssuerDeps;
  readonly #schedule: OrderSchedule;
  readonly #duties: Readonly<Record<'order' | 'lookUp', Duty>>;
  #wishes: readonly ScheduledNeed[] = [];
  #shares: Shares = new Map();
  #waiting: ReadonlySet<string> = new Set();
  /** The times before which hosts are not renewed, because a backdated certificate can be due on arrival. */
  readonly #fresh = new Map<string, number>();
  /** When each namespace was told that its orders wait. */
  readonly #told = new Map<string, number>();
  /** The namespaces whose lookups are under way. */
  readonly #lookingUp = new Set<string>();
  readonly #lookedUp = new Map<string, number>();

  constructor(options: IssuerOptions, deps: IssuerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#schedule = new OrderSchedule(readState(options.file, ORDERS) ?? []);
    const retry = { baseMs: 250, maxMs: 15_000 };
    this.#duties = {
      order: new Duty(
        { task: 'order certificates', intervalMs: ORDER_PAUSE_MS, retry, round: () => this.#order() },
        deps,
      ),
      lookUp: new Duty({ task: 'look up domains', intervalMs: LOOKUP_PAUSE_MS, round: () => this.#lookUp() }, deps),
    };
  }

  start(): void {
    for (const duty of Object.values(this.#duties)) duty.start();
  }

  /** A busy region calls this often, so only a new host begins a round. */
  want(wishes: readonly ScheduledNeed[], shares: Shares): void {
    const known = new Set(this.#wishes.map(({ host }) => host));
    this.#wishes = wishes;
    this.#shares = shares;
    const nowMs = this.#deps.clock.now();
    if (wishes.some(({ host, dueMs }) => dueMs <= nowMs && !known.has(host))) this.#duties.order.wake();
  }

  isWaiting(host: string): boolean {
    return this.#waiting.has(host);
  }

  async #order(): Promise<void> {
    const { clock, logger, acme, prepare } = this.#deps;
    if (this.#plan().length === 0) return;
    // An outage of the proxy or of the authority uses up no share.
    const session = await acme.open(await prepare());
    const next = this.#plan();
    for (const need of next) {
      this.#schedule.begin(need, clock.now());
      void this.#settle(need, acme.order(session, need.host));
    }
    if (next.length > 0) logger.info('ordering certificates', { hosts: next.map(({ host }) => host) });
    this.#saveRecent();
    this.#lookUp(new Set(next.map(({ host }) => host)));
  }

  #plan(): readonly Need[] {
    const nowMs = this.#deps.clock.now();
    for (const [host, untilMs] of this.#fresh) if (untilMs <= nowMs) this.#fresh.delete(host);
    const needs = this.#wishes.filter(
      ({ host, dueMs, isRenewal }) => dueMs <= nowMs && !(isRenewal && this.#fresh.has(host)),
    );
    const { next, waiting } = this.#schedule.plan(needs, this.#shares, nowMs);
    this.#waiting = new Set(waiting.map(({ host }) => host));
    for (const [namespace, atMs] of this.#told) if (Math.abs(nowMs - atMs) > REMINDER_MS) this.#told.delete(namespace);
    for (const { namespace } of waiting) {
      if (this.#told.has(namespace)) continue;
      this.#told.set(namespace, nowMs);
      this.#deps.logger.warn('orders wait, because a namespace has had its part of this hour', {
        namespace,
        waiting: waiting.filter((each) => each.namespace === namespace).length,
        share: this.#shares.get(namespace),
      });
    }
    return next;
  }

  async #settle({ host, namespace }: Need, order: Promise<KeyPair>): Promise<void> {
    const { clock, loggerOf, onIssued } = this.#deps;
    try {
      const certificate = parseCertificate({
        ...(await order),
        authority: authorityOf(this.#options.server),
        namespace,
      });
      if (certificate === undefined) throw new Error('the certificate cannot be read');
      onIssued(certificate);
      const leftMs = certificate.untilMs - clock.now();
      if (leftMs <= 0) throw new Error('by the clock of this node, the new certificate has expired');
      this.#fresh.set(host, clock.now() + leftMs / 2);
      this.#wishes = this.#wishes.filter((each) => each.host !== host);
      this.#schedule.succeed(host);
      this.#saveRecent();
    } catch (error) {
      this.#schedule.fail(host, error instanceof AcmeError ? error.retryAfterMs : 0);
      loggerOf(namespace).warn('an order has failed', { host, error });
    }
    this.#duties.order.wake();
  }

  /** A full disk must not stop orders. */
  #saveRecent(): void {
    try {
      writeState(this.#options.file, this.#schedule.recent);
    } catch (error) {
      this.#deps.logger.warn('failed to save the recent orders', { error });
    }
  }

  /** Each namespace goes through its failing names at its own pace, beginning with those that have waited longest. */
  #lookUp(only?: ReadonlySet<string>): void {
    for (const host of this.#lookedUp.keys()) if (!this.#schedule.hasTried(host)) this.#lookedUp.delete(host);
    const tried = this.#wishes
      .filter(({ host }) => (only ? only.has(host) : this.#schedule.hasTried(host)))
      .toSorted((a, b) => (this.#lookedUp.get(a.host) ?? -1) - (this.#lookedUp.get(b.host) ?? -1));
    const batches = new Map<string, readonly string[]>();
    for (const { host, namespace } of tried) {
      const batch = batches.get(namespace) ?? [];
      if (batch.length < LOOKUPS && !this.#lookingUp.has(namespace)) batches.set(namespace, [...batch, host]);
    }
    for (const [namespace, hosts] of batches) void this.#lookUpAll(namespace, hosts);
  }

  async #lookUpAll(namespace: string, hosts: readonly string[]): Promise<void> {
    const { clock, lookUp } = this.#deps;
    this.#lookingUp.add(namespace);
    for (const host of hosts) {
      const found = await lookUp(host).catch(() => []);
      this.#lookedUp.set(host, clock.monotonic());
      this.#schedule.noticeAddresses(
        host,
        found.map(({ address }) => address),
      );
    }
    this.#lookingUp.delete(namespace);
  }
}
