import type { Clock, Logger, Random, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { EtcdClient } from './etcd-client.js';
import { rangeEnd, type EtcdKeys } from './etcd-keys.js';

export interface CompactionGuardDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Shorter operations finish before their revision can be compacted. */
const HOLD_AFTER_MS = 3_000;
const LEASE_SECONDS = 30;
const RENEW_MS = (LEASE_SECONDS * 1_000) / 3;

/**
 * Keeps the leader from compacting history that this server still needs, while it reads the whole state at one revision
 * or catches up. The hold is a key in etcd, with a lease.
 */
export class CompactionGuard {
  readonly #deps: CompactionGuardDeps;

  constructor(deps: CompactionGuardDeps) {
    this.#deps = deps;
  }

  /** Runs `work`, which needs the history from `revision` on. Places a hold only if it takes long. */
  async holdDuring<T>(revision: number, work: () => Promise<T>): Promise<T> {
    const { clock, client, keys, random, logger } = this.#deps;
    let held: { readonly lease: bigint; readonly renewing: Timer } | undefined;
    let isOver = false;
    const release = (): void => {
      held?.renewing.cancel();
      // Otherwise the lease expires by itself.
      if (held !== undefined) client.revokeLease(held.lease, { timeoutMs: 1_000 }).catch(() => undefined);
    };
    const hold = async (): Promise<void> => {
      const { id } = await client.grantLease(LEASE_SECONDS);
      const put = { put: { key: `${keys.holds}${random.uuid()}`, value: `${revision}`, lease: id } };
      await client.txn({ compare: [], success: [put], failure: [] });
      held = {
        lease: id,
        renewing: clock.setTicker(RENEW_MS, () => void client.keepLeaseAlive(id).catch(() => undefined)),
      };
      if (isOver) release();
    };
    const timer = clock.setTimer(HOLD_AFTER_MS, () => {
      hold().catch((error: unknown) => logger.debug('failed to hold etcd history', { error: errorMessage(error) }));
    });
    try {
      return await work();
    } finally {
      isOver = true;
      timer.cancel();
      release();
    }
  }
}

/** @returns the oldest revision that a server still needs, or `Infinity` */
export async function fetchHeldRevision({
  client,
  keys,
}: Pick<CompactionGuardDeps, 'client' | 'keys'>): Promise<number> {
  const { kvs } = await client.range({ key: keys.holds, rangeEnd: rangeEnd(keys.holds) });
  return Math.min(...kvs.map(({ value }) => Number(value.toString('utf8'))));
}
