import { nsenter } from '../drivers/exec/isolated-command.js';
import type { ProcessUser } from '../drivers/process-user.js';
import { stateFileOf, type TaskLocation } from '../drivers/supervisor/supervised-task.js';
import { clientError } from '../errors.js';

/**
 * Command prefix that enters an `exec` task of 0.1.0, which has no second root. `nsenter` itself changes the user, so no
 * privileged program comes from the task's root. The command has no capabilities, and its shell no job control.
 * @returns `undefined` for any other task
 * @throws DRIVER_START_REFUSED if such a task runs as root
 */
export function enterSingleRoot(
  task: TaskLocation,
  waitingShell: number,
  user: ProcessUser | undefined,
): readonly string[] | undefined {
  if (stateFileOf(task).read()?.isImported !== true) return undefined;
  if (user === undefined || user.uid === 0) {
    throw clientError(
      { code: 'DRIVER_START_REFUSED' },
      'cannot safely exec into a root task started by an earlier release; restart the task',
    );
  }
  const groups = [`--regid=${user.gid}`, `--groups=${user.groups.join(',')}`];
  return ['setpriv', '--no-new-privs', ...groups, '--', ...nsenter(waitingShell), `--setuid=${user.uid}`, '--'];
}
