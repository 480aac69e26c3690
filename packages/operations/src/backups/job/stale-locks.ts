// restic judges the locks of its own host by their process IDs, which mean nothing in or beside a sandbox.
import { decodeJson } from '@steppe/domain/decoding/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { hostname } from 'node:os';
import * as v from 'valibot';
import type { Restic } from '../restic.js';

/** restic considers a lock stale at this age. A running process renews its lock every five minutes. */
const STALE_MS = 30 * 60_000;
/** These retries last until every lock has either become stale or been renewed. */
const LOCK_RETRY = { clock: new SystemClock(), backoff: { baseMs: 2_000, maxMs: 60_000 }, maxAttempts: 45 };
const LOCK = v.object({ time: v.string(), exclusive: v.boolean(), hostname: v.string(), uid: v.optional(v.number()) });

type Lock = v.InferOutput<typeof LOCK>;

export interface LockContext {
  /**
   * The time between the start of a run that has not ended well and the start of this one, and the host of that run.
   */
  readonly interrupted: { readonly fromMs: number; readonly untilMs: number; readonly host: string };
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
}

export async function listLocks(restic: Pick<Restic, 'run'>): Promise<readonly Lock[]> {
  const locks: Lock[] = [];
  for (const id of (await restic.run(['--no-lock', 'list', 'locks'])).split('\n').filter(Boolean))
    locks.push(decodeJson(LOCK, await restic.run(['--no-lock', 'cat', 'lock', id]), { subject: 'a lock of restic' }));
  return locks;
}

/**
 * Waits until this run can take a lock of the wanted type. Existing locks are removed only if all of them are
 * abandoned.
 */
export function awaitLocks(
  restic: Pick<Restic, 'run'>,
  wanted: 'shared' | 'exclusive',
  { interrupted, signal, log }: LockContext,
): Promise<void> {
  const isStale = ({ time }: Lock): boolean => Date.now() - Date.parse(time) > STALE_MS;
  const isOwn = (lock: Lock): boolean =>
    // An earlier node may be only cut off, and still be pruning.
    (lock.hostname === hostname() || (lock.hostname === interrupted.host && !lock.exclusive)) &&
    (lock.uid ?? 0) === process.getuid?.() &&
    Date.parse(lock.time) >= interrupted.fromMs &&
    Date.parse(lock.time) < interrupted.untilMs;
  let holder: string | undefined;
  let consecutiveErrors = 0;
  // A lock can vanish while it is read, but a repository that keeps failing is not waited for.
  return retry({ ...LOCK_RETRY, signal, isRetryable: () => consecutiveErrors < 3 }, async () => {
    consecutiveErrors += 1;
    const locks = await listLocks(restic);
    consecutiveErrors = 0;
    if (!locks.some(({ exclusive }) => exclusive || wanted === 'exclusive')) return;
    const live = locks.find((lock) => !isStale(lock) && !isOwn(lock));
    if (live === undefined) {
      await restic.run(['unlock', ...(locks.every(isStale) ? [] : ['--remove-all'])]);
      return;
    }
    const message = `restic on ${oneLine(live.hostname)} has locked the repository`;
    if (holder !== live.hostname) log(`Waiting, because ${message}.`);
    holder = live.hostname;
    throw new Error(message);
  });
}
