import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { ChangeCauses } from './change-causes.js';
import type { TemplateFile } from './template-file.js';

interface ChangeDeps {
  readonly task: TaskHookContext;
  readonly clock: Clock;
}

/** Applies the change modes of re-rendered templates to a task. Never rejects. */
export async function applyChanges(
  changed: readonly TemplateFile[],
  deps: ChangeDeps & { readonly causes: Pick<ChangeCauses<TemplateFile>, 'isOnlyServices'> },
): Promise<void> {
  const { causes, task } = deps;
  const restarting = changed.filter(({ block }) => block.changeMode === 'restart');
  if (restarting.length > 0) {
    const cause = TASK_EVENTS.restartSignaled('Template with change_mode restart re-rendered');
    const keepsServices = restarting.every((file) => causes.isOnlyServices(file));
    const outcome = await task.rollingRestart(cause, { keepsServices }).catch(() => undefined);
    // The task starts with all new files, so only one that waits for its turn needs to be notified of the others.
    if (outcome !== 'queued' || task.running() === undefined) return;
  }
  const signals = changed.filter(({ block }) => block.changeMode === 'signal').map(({ block }) => block.changeSignal);
  for (const signal of new Set(signals)) await sendSignal(signal, task);
  for (const file of changed) if (file.block.changeMode === 'script') await runChangeScript(file, deps);
}

async function sendSignal(signal: string, task: TaskHookContext): Promise<void> {
  const running = task.running();
  if (running === undefined) {
    task.note(TASK_EVENTS.hookMessage(`Template skipped signal ${signal}: task is not running`));
    return;
  }
  try {
    await running.signal(signal);
    task.note(TASK_EVENTS.signalingBecause(signal, 'Template re-rendered'));
  } catch (error) {
    task.fail(TASK_EVENTS.killingBecause(`Template failed to send signals [${signal}]: ${errorMessage(error)}`));
  }
}

/** Executes the change script of a template in its task. */
export async function runChangeScript({ block }: TemplateFile, { clock, task }: ChangeDeps): Promise<void> {
  const { changeScript: script } = block;
  if (script === undefined) return;
  const shown = `${script.command} with arguments [${script.args.join(' ')}]`;
  const { restarts } = task.state();
  const wasRunning = task.running() !== undefined;
  const fail = (reason: string): void => {
    // A restart that has waited for its turn may end the script, which must not fail the task.
    if (wasRunning && (task.running() === undefined || task.state().restarts !== restarts)) return;
    task.note(TASK_EVENTS.hookFailed('template', reason));
    if (script.failOnError) task.fail(TASK_EVENTS.killingBecause('Template script failed, task is being killed'));
  };
  let isLate = false;
  try {
    const running = await task.execute({ command: [script.command, ...script.args], hasTerminal: false });
    running.stdin.end();
    running.stdout.resume();
    running.stderr.resume();
    const timer = clock.setTimer(script.timeoutMs, () => {
      isLate = true;
      void running.kill().catch(() => undefined);
    });
    const exitCode = await running.exitCode.finally(() => timer.cancel());
    if (isLate) fail(`Template failed to run script ${shown} on change: it took too long. Exit code: ${exitCode}`);
    else if (exitCode !== 0) fail(`Template ran script ${shown} on change but it exited with code: ${exitCode}`);
    else {
      const done = `Template successfully ran script ${script.command} with arguments: [${script.args.join(' ')}]. Exit code: 0`;
      task.note(TASK_EVENTS.hookMessage(done));
    }
  } catch (error) {
    fail(`Template failed to run script ${shown} on change: ${errorMessage(error)}. Exit code: 0`);
  }
}
