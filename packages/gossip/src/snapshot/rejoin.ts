import type { Logger, Random } from '@steppe/runtime';
import type { GossipAddress } from '../transport/transport.js';

export interface RejoinDeps {
  readonly random: Random;
  /** Exchanges state with one address. @returns whether that succeeded */
  readonly join: (address: GossipAddress) => Promise<boolean>;
  readonly logger: Logger;
  /** Waits for the next round. @returns whether it is still needed. Without it, there is only one round. */
  readonly nextRound?: () => Promise<boolean>;
}

/** Rejoins the previous pool: contacts its members one after another, in random order, until one answers. */
export async function rejoin(
  previous: ReadonlyMap<string, GossipAddress>,
  deps: RejoinDeps,
  signal: AbortSignal,
): Promise<void> {
  if (previous.size === 0 || (await contactAny(previous, deps, signal)) || signal.aborted) return;
  deps.logger.warn('no member of the snapshot responded', { members: previous.size });
  while ((await deps.nextRound?.()) === true) {
    if (await contactAny(previous, deps, signal)) return;
  }
}

async function contactAny(
  previous: ReadonlyMap<string, GossipAddress>,
  { random, join, logger }: RejoinDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const open = [...previous];
  while (open.length > 0 && !signal.aborted) {
    const [[name, address]] = open.splice(Math.floor(random.next() * open.length), 1) as [[string, GossipAddress]];
    if (await join(address)) {
      logger.info('rejoined the pool of the snapshot', { member: name });
      return true;
    }
  }
  return false;
}
