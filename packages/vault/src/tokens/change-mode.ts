import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import { errorMessage } from '@steppe/values';

const NEW_TOKEN = 'Vault: new Vault token acquired';

/** Tells a running task that it has a new token, as its `change_mode` says. Never rejects. */
export async function applyChangeMode(
  task: Pick<TaskHookContext, 'task' | 'running' | 'rollingRestart' | 'note'>,
): Promise<void> {
  const { changeMode, changeSignal } = task.task().vault ?? {};
  try {
    if (changeMode === 'restart') {
      const cause = TASK_EVENTS.restartSignaled(NEW_TOKEN);
      await task.rollingRestart(cause);
    }
    if (changeMode === 'signal') {
      const signal = changeSignal || 'SIGHUP';
      await task.running()?.signal(signal);
      task.note(TASK_EVENTS.signalingBecause(signal, NEW_TOKEN));
    }
  } catch (error) {
    task.note(TASK_EVENTS.hookFailed('vault', `failed to apply change_mode ${changeMode}: ${errorMessage(error)}`));
  }
}
