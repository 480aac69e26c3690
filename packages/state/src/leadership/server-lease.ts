import type { Clock, Logger, Timer } from '@steppe/runtime';
import { onBeat, peerTimers, stallCause } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';

/** A lease of this server, and how long it is guaranteed to be valid. */
export interface Lease {
  readonly id: bigint;
  readonly ttlMs: number;
  /**
   * In monotonic milliseconds. Counted from when the last renewal was sent, so it expires here before it does in etcd.
   */
  validUntilMs: number;
}

export interface ServerLeaseDeps {
  readonly client: EtcdClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when this server must assume that its lease no longer exists. */
  onEnd(): void;
  onRenewed(): void;
}

/** Fraction of the TTL that is reserved for clock drift. */
const SAFETY = 0.1;
export const RENEWALS_PER_TTL = 4;

/** The lease under which a server is registered in etcd. It expires by the local clock before it does in etcd. */
export class ServerLease {
  readonly #seconds: number;
  readonly #deps: ServerLeaseDeps;
  #current: Lease | undefined;
  /** The previous lease, as long as etcd may still have it. */
  #former: Lease | undefined;
  #expiry: Timer | undefined;
  #renewals: Timer | undefined;

  constructor(seconds: number, deps: ServerLeaseDeps) {
    this.#seconds = seconds;
    this.#deps = deps;
  }

  get current(): Lease | undefined {
    return this.#current;
  }

  get isValid(): boolean {
    return this.#current !== undefined && this.#deps.clock.monotonic() < this.#current.validUntilMs;
  }

  async obtain(): Promise<void> {
    const { client, clock } = this.#deps;
    this.end();
    // Otherwise nobody could lead until it expires, and etcd extends leases by seconds after an election of its own.
    await this.#revoke();
    const askedAt = clock.monotonic();
    const { id, ttl } = await client.grantLease(this.#seconds);
    const ttlMs = ttl * 1_000;
    this.#current = { id, ttlMs, validUntilMs: askedAt + ttlMs * (1 - SAFETY) };
    this.#armExpiry();
  }

  /**
   * Renews the lease now, and four times in each TTL until it ends. No renewal waits for an earlier one, because a busy
   * server reads replies late.
   */
  startRenewing(): void {
    const lease = this.#current;
    if (lease === undefined || this.#renewals !== undefined) return;
    // oxlint-disable-next-line steppe/duty -- A duty never overlaps itself, and renewals must.
    this.#renewals = onBeat(this.#deps.clock, lease.ttlMs / RENEWALS_PER_TTL, () => void this.#renew(lease));
    void this.#renew(lease);
  }

  stopRenewing(): void {
    this.#renewals?.cancel();
    this.#renewals = undefined;
  }

  /**
   * Gives up the lease if `work` takes as long as the lease lasts without renewals. Otherwise, renewals would let a server
   * that is stuck in that work keep the leader key.
   */
  async limit(work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#deps;
    const timer = peerTimers(clock).setTimer((this.#current?.ttlMs ?? 0) * (1 - SAFETY), () => {
      logger.warn('giving up the lease, because this server takes too long to become the leader');
      void this.giveUp();
    });
    await work().finally(() => timer.cancel());
  }

  end(): void {
    this.stopRenewing();
    this.#expiry?.cancel();
    this.#former = this.#current ?? this.#former;
    this.#current = undefined;
    this.#deps.onEnd();
  }

  /** Revokes the lease, so that the other servers need not wait for it to expire. */
  async giveUp(): Promise<void> {
    this.end();
    await this.#revoke().catch(() => undefined);
  }

  /**
   * Renews the lease once, and never rejects. The call times out when the lease would expire, which bounds the number
   * of pending renewals.
   */
  async #renew(lease: Lease): Promise<void> {
    const { client, clock, logger } = this.#deps;
    const askedAt = clock.monotonic();
    const timeoutMs = lease.validUntilMs - askedAt;
    // After a pause, this can run before the expiry timer. A late renewal would keep the other servers waiting for
    // another TTL.
    if (timeoutMs <= 0) return;
    try {
      const { ttl } = await client.keepLeaseAlive(lease.id, { timeoutMs });
      if (this.#current !== lease) return;
      if (ttl === 0) {
        this.end();
        return;
      }
      // The later time wins, because replies can arrive out of order.
      lease.validUntilMs = Math.max(lease.validUntilMs, askedAt + ttl * 1_000 * (1 - SAFETY));
      this.#armExpiry();
      this.#deps.onRenewed();
    } catch (error) {
      if (this.#current === lease)
        logger.warn('failed to renew the lease', { error: errorMessage(error), ...stallCause() });
    }
  }

  /** @throws an `Error` if etcd does not respond */
  async #revoke(): Promise<void> {
    if (this.#former === undefined) return;
    try {
      await this.#deps.client.revokeLease(this.#former.id, { timeoutMs: 1_000 });
    } catch (error) {
      // A rejection means that it has already expired.
      if (!isSteppeError(error, 'STATE_STORAGE_FAILED')) throw error;
    }
    this.#former = undefined;
  }

  #armExpiry(): void {
    const { clock } = this.#deps;
    this.#expiry?.cancel();
    const leftMs = (this.#current?.validUntilMs ?? 0) - clock.monotonic();
    this.#expiry = clock.setTimer(Math.max(0, leftMs), () => this.end());
  }
}
