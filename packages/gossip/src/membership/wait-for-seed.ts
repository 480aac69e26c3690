import type { Clock, Logger, Random } from '@steppe/runtime';
import { raceDeadline, retry } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { gossipError, type GossipError } from '../errors.js';
import { parseJoinAddress } from './join-hosts.js';

interface Joiner {
  join(hosts: readonly string[], options: { readonly signal: AbortSignal }): Promise<void>;
}

interface SeedWait {
  /** 0 makes one attempt. */
  readonly waitMs: number;
  readonly signals: readonly (AbortSignal | undefined)[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const BACKOFF = { baseMs: 100, maxMs: 2_000 };

/** Repeats a join until a seed answers. @throws GOSSIP_JOIN_FAILED, GOSSIP_NAME_TAKEN, or the reason of a signal */
export async function waitForSeed(member: Joiner, seeds: readonly string[], wait: SeedWait): Promise<void> {
  const { waitMs, clock, random, logger } = wait;
  // Waiting does not cure a malformed address.
  const canWait = waitMs > 0 && seeds.some((seed) => typeof parseJoinAddress(seed, 1) !== 'string');
  let lastError: unknown;
  const onRetry = (error: unknown): void => {
    lastError = error;
    logger.warn('waiting for a seed', { error: errorMessage(error) });
  };
  const joinUntil = (signal: AbortSignal): Promise<void> =>
    retry({ clock, random, signal, backoff: BACKOFF, isRetryable: (error) => canWait && mayPass(error), onRetry }, () =>
      member.join(seeds, { signal }),
    );
  const expired = (): unknown => {
    if (isSteppeError(lastError, 'GOSSIP_NAME_TAKEN')) return lastError;
    const causes = lastError === undefined ? seeds.join(', ') : errorMessage(lastError);
    return gossipError({ code: 'GOSSIP_JOIN_FAILED' }, `no seed answered within ${waitMs} ms: ${causes}`, lastError);
  };
  const timeoutMs = canWait ? waitMs : Number.POSITIVE_INFINITY;
  await raceDeadline({ clock, timeoutMs, reason: expired, signals: wait.signals }, joinUntil);
}

function mayPass(error: unknown): boolean {
  if (!isSteppeError(error)) return false;
  const { detail } = error as GossipError;
  return detail.code === 'GOSSIP_JOIN_FAILED' || (detail.code === 'GOSSIP_NAME_TAKEN' && !detail.isAlive);
}
