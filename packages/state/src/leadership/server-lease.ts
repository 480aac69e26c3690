import type { Clock, Timer } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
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
  /** Called when this server must assume that its lease no longer exists. */
  onEnd(): void;
}

/** Fraction of the TTL that is reserved for clock drift. */
const SAFETY = 0.1;

/** The lease under which a server is registered in etcd. It expires by the local clock before it does in etcd. */
export class ServerLease {
  readonly #seconds: number;
  readonly #deps: ServerLeaseDeps;
  #current: Lease | undefined;
  /** The previous lease, as long as etcd may still have it. */
  #former: Lease | undefined;
  #expiry: Timer | undefined;
  /** Aborts a pending renewal. */
  #abandon: () => void = () => undefined;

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

  /** @throws an `Error` if the lease has expired, or ends here before etcd responds */
  async renew(lease: Lease): Promise<void> {
    const { client, clock } = this.#deps;
    const askedAt = clock.monotonic();
    const timeoutMs = Math.max(1, lease.validUntilMs - askedAt);
    const ended = new Promise<never>((_, reject) => {
      this.#abandon = () => reject(new Error('the lease was released'));
    });
    const { ttl } = await Promise.race([client.keepLeaseAlive(lease.id, { timeoutMs }), ended]);
    if (ttl === 0) {
      if (this.#current === lease) this.end();
      throw new Error('the lease has expired');
    }
    if (this.#current !== lease) return;
    lease.validUntilMs = askedAt + ttl * 1_000 * (1 - SAFETY);
    this.#armExpiry();
  }

  end(): void {
    this.#expiry?.cancel();
    this.#former = this.#current ?? this.#former;
    this.#current = undefined;
    this.#abandon();
    this.#deps.onEnd();
  }

  /** Revokes the lease, so that the other servers need not wait for it to expire. */
  async giveUp(): Promise<void> {
    this.end();
    await this.#revoke().catch(() => undefined);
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
