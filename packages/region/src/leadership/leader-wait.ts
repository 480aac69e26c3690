import { Deferred, type Clock } from '@steppe/runtime';
import { peerTimers, raceDeadline } from '@steppe/runtime/internal';
import type { Leader, Leadership } from '@steppe/state';
import { regionError } from '../errors.js';

/**
 * Returns the leader, waiting for one if necessary.
 * @throws NO_LEADER if no leader is known within `timeoutMs`, or if the caller aborts
 */
export async function awaitLeader(
  leadership: Leadership,
  { clock, timeoutMs, signal }: { readonly clock: Clock; readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<Leader> {
  const known = leadership.leader();
  if (known !== undefined) return known;
  const elected = new Deferred<Leader>();
  const unlisten = leadership.onDidChange(() => {
    const leader = leadership.leader();
    if (leader !== undefined) elected.resolve(leader);
  });
  try {
    return await raceDeadline({ clock: peerTimers(clock), timeoutMs, signals: [signal] }, () => elected.promise);
  } catch {
    throw regionError('NO_LEADER');
  } finally {
    unlisten();
  }
}
