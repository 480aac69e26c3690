// Backs up all apps and volumes, in such a way that a slow or failing one holds up only those of its own namespace.
import type { BackupRecord } from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { FairSemaphore, raceDeadline, withDeadline } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import type { BackupTarget } from '../covered-volumes.js';
import type { Chunks } from '../restic-process.js';
import type { Restic } from '../restic.js';
import type { Connect } from './find-server.js';
import { saveApp } from './save-app.js';
import { saveVolume } from './save-volume.js';
import { Postponed, type Saving } from './saving.js';

const clock = new SystemClock();
const HOUR_MS = 3_600_000;
const MAX_HOURS = 2;
/** All targets together may take this long, which leaves a run the time for its retention. */
const MAX_TOTAL_HOURS = 16;
const MAX_GIB = 200;
/** After this time, the next target starts beside one that has not ended. */
const HEAD_START_MS = 15_000;
const ACTIVE_PER_NAMESPACE = 4;
/** The memory of a run has room for two processes of restic, and one namespace gets only one of them. */
const STORES = [2, 1];

export interface TargetsRun {
  readonly connect: () => Promise<Connect>;
  readonly open: (signal: AbortSignal) => Promise<Pick<Restic, 'store'>>;
  /** This function is called with the result of each target. */
  readonly record: (target: BackupTarget, change: BackupRecord) => Promise<void>;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

/** A failure of the repository or the servers, which the target has not caused. */
class SharedFailure extends Error {}

/** A target that meets a deployment, a full node, changing files or a failing repository gets a second attempt. */
export async function backUpTargets(targets: readonly BackupTarget[], run: TargetsRun): Promise<void> {
  const stores = new FairSemaphore(STORES);
  const active = new FairSemaphore([Infinity, ACTIVE_PER_NAMESPACE]);
  const starts = new FairSemaphore([1]);
  const reason = (): Error => new Error(`The backups of all volumes have taken longer than ${MAX_TOTAL_HOURS} hours.`);
  await withDeadline({ clock, timeoutMs: MAX_TOTAL_HOURS * HOUR_MS, reason, signals: [run.signal] }, async (signal) => {
    const attemptInTurn = (target: BackupTarget, isLast: boolean): Promise<boolean> =>
      active.run([target.namespace], async () => {
        const { attempt } = await starts.run([target.namespace], async () => {
          const started = attemptTarget(target, { ...run, signal }, { isLast, stores });
          await raceDeadline({ clock, timeoutMs: HEAD_START_MS }, () => started).catch(() => undefined);
          return { attempt: started };
        });
        return attempt;
      });
    await Promise.all(targets.map(async (each) => (await attemptInTurn(each, false)) || attemptInTurn(each, true)));
  });
}

/** Resolves to whether a result was recorded. If not, the target needs another attempt. */
async function attemptTarget(
  target: BackupTarget,
  run: TargetsRun,
  { isLast, stores }: { readonly isLast: boolean; readonly stores: FairSemaphore },
): Promise<boolean> {
  const goodMs = Date.now();
  const reason = (): Error => new Error(`It has taken longer than ${MAX_HOURS} hours.`);
  let [bytes, isWaiting] = [0, false];
  let torn: string | undefined;

  async function store(signal: AbortSignal, file: string, read: Parameters<Saving['store']>[1]): Promise<void> {
    let isTorn = false;
    let sourceError: unknown;
    const source = read((problem) => {
      if (!isLast) throw new Postponed(problem);
      [isTorn, torn] = [true, torn ?? problem];
    })[Symbol.asyncIterator]();
    // A command that hangs before its first output must not occupy restic.
    let next = await source.next();
    async function* bounded(): Chunks {
      try {
        for (; next.done !== true; next = await source.next()) {
          bytes += next.value.length;
          if (bytes > MAX_GIB * 2 ** 30) throw new Error(`It has more than ${MAX_GIB} GiB.`);
          yield next.value;
        }
      } catch (error) {
        sourceError = error;
        throw error;
      }
    }
    const save = async (): Promise<void> => {
      isWaiting = false;
      await (await run.open(signal)).store(file, bounded(), { isTorn: () => isTorn });
    };
    isWaiting = true;
    await stores.run([target.namespace], save, signal).catch((cause: unknown) => {
      source.return?.().catch(() => undefined);
      signal.throwIfAborted();
      throw sourceError ?? new SharedFailure(errorMessage(cause), { cause });
    });
  }

  try {
    const limit = { clock, timeoutMs: MAX_HOURS * HOUR_MS, reason, signals: [run.signal] };
    const result = await withDeadline(limit, async (signal) => {
      const connect = await run.connect().catch((cause: unknown) => {
        throw new SharedFailure(errorMessage(cause), { cause });
      });
      const saving: Saving = {
        client: connect(target.namespace),
        signal,
        isLast,
        report: (event) => event.type === 'warning' && run.warn(`${target.label}: ${event.message}`),
        store: (file, read) => store(signal, file, read),
      };
      const work = 'app' in target ? saveApp(saving, target) : saveVolume(saving, target.volume);
      return work.catch((error: unknown) => Promise.reject(signal.aborted ? signal.reason : error));
    });
    if (torn !== undefined)
      throw new Error(`Its copy is stored, but may be torn, because ${torn}. Give it a command that saves its data.`);
    await run.record(target, { ...result, goodMs, failure: undefined, isShared: undefined });
  } catch (error) {
    const isShared = error instanceof SharedFailure || isWaiting || run.signal.aborted;
    const lacksRoom = isSteppeError(error, 'APP_NO_ROOM');
    if (!isLast && (isShared || lacksRoom || error instanceof Postponed)) return false;
    const remedy = lacksRoom ? 'Make room for one more instance on its node, and in its namespace. ' : '';
    const failure = `${isShared ? '' : `Its backup has failed. ${remedy}`}${errorMessage(error)}`;
    await run.record(target, { failure: oneLine(failure), isShared });
  }
  return true;
}
