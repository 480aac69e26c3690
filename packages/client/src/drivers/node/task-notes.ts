import type { Clock, Timer } from '@steppe/runtime';
import { basename, dirname } from 'node:path';
import { openBelow, using } from '../../alloc-fs/directory.js';
import { SECRETS_DIR } from '../../alloc-fs/secrets-mounts.js';
import type { RunningTask, TaskStart } from '../task-driver.js';
import { NOTE_FILES } from './note-files.js';

const FIRST_CHECK_MS = 1_500;
/** Node.js timers longer than 24.8 days fire at once. */
const LONGEST_WAIT_MS = 3_600_000;
const MAX_NOTE_LENGTH = 500;

/** Shows the notes of a task's preload as task events. It looks less and less often, and once more when the task ends. */
export function withNotes<T extends RunningTask | undefined>(running: T, start: TaskStart, clock: Clock): T {
  if (running === undefined) return running;
  let timer: Timer;
  const checkAfter = (ms: number): void => {
    timer = clock.setTimer(ms, () => {
      reportNotes(start);
      checkAfter(Math.min(2 * ms, LONGEST_WAIT_MS));
    });
  };
  checkAfter(FIRST_CHECK_MS);
  let isDetached = false;
  const exit = running.exit.finally(() => {
    timer.cancel();
    if (!isDetached) reportNotes(start);
  });
  const letGo = running.detach.bind(running);
  const detach = (): Promise<void> => {
    isDetached = true;
    timer.cancel();
    return letGo();
  };
  return Object.assign(running, { exit, detach });
}

function reportNotes({ taskFolder, report }: TaskStart): void {
  try {
    using(openBelow(dirname(taskFolder), [basename(taskFolder), SECRETS_DIR]), (secrets) => {
      for (const name of Object.values(NOTE_FILES)) {
        if (secrets.lstat(name)?.isSymbolicLink() !== true) continue;
        const text = secrets.readLink(name);
        secrets.unlinkSync(name);
        report?.(text.slice(0, MAX_NOTE_LENGTH).replaceAll(/\p{Cc}/gu, ' '));
      }
    });
  } catch {
    // The task may do anything to its directory.
  }
}
