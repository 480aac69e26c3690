import {
  killGroup,
  requireMounts,
  shellQuote,
  startProgram,
  taskProcessTitle,
  titledShell,
} from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { delimiter, resolve } from 'node:path';
import { joinFiles } from '../../cgroups/task-cgroup.js';
import { clientError } from '../../errors.js';
import { isFile } from '../../host/file-checks.js';
import { launchOf, type Launch } from '../supervisor/launch.js';
import { findChild } from '../supervisor/process-group.js';
import { findSystemTools, TOOL_PATH, type SystemTools } from '../../host/system-tools.js';
import type { RunningCommand, TaskCommand, TaskStart } from '../task-driver.js';
import type { ExecContext } from './exec-context.js';
import { resizeTerminal } from './terminal.js';

let tools: SystemTools | undefined;

/** Executes a command in a task that runs as host processes. Rejects with DRIVER_START_FAILED. */
export async function execInTask(
  { taskName: task, allocId }: Pick<TaskStart, 'taskName' | 'allocId'>,
  { command, hasTerminal }: TaskCommand,
  place: ExecContext,
): Promise<RunningCommand> {
  await requireMounts(place.folder ?? '');
  if (!hasTerminal && (await isMissing(command[0] ?? '', place)))
    throw startFailure(task, `spawn ${command[0]} ENOENT`);
  tools ??= findSystemTools();
  const { env, words, cwd } = launchOf(
    // The command needs a search path, even if the task has none.
    { ...place, command: [...(place.prefix ?? []), ...command], env: { PATH: TOOL_PATH, ...place.env } },
    tools,
  );
  const title = taskProcessTitle('command', { taskName: task, allocId });
  const line = hasTerminal ? inTerminal(words, title) : { words, env: {} };
  const child = startProgram('/bin/sh', ['-c', joining(place), title, ...line.words], {
    cwd,
    env: { ...env, ...line.env },
    stdio: ['pipe', 'pipe', 'pipe'],
    // Signals then reach everything that the command starts.
    detached: true,
  });
  // The command may end before it has read everything.
  child.stdin.on('error', () => undefined);
  try {
    await once(child, 'spawn');
  } catch (error) {
    throw startFailure(task, errorMessage(error), error);
  }
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
    exitCode: exitCodeOf(child),
    resize: async (size) => {
      if (hasTerminal && child.pid !== undefined) await resizeTerminal(child.pid, size);
    },
    kill: async () => kill(child, hasTerminal),
  };
}

const startFailure = (task: string, reason: string, cause?: unknown): Error =>
  clientError({ code: 'DRIVER_START_FAILED', task }, `failed to start command: ${reason}`, cause);

/** Behind a launcher, the program may see a different filesystem than the agent, so it exits with 127 instead. */
async function isMissing(program: string, { launcher, env, folder = '/' }: ExecContext): Promise<boolean> {
  if (launcher.length > 0) return false;
  const directories = program.includes('/') ? ['.'] : (env['PATH'] ?? TOOL_PATH).split(delimiter);
  for (const file of directories.map((directory) => resolve(folder, directory, program))) {
    await requireMounts(file);
    if (isFile(file)) return false;
  }
  return true;
}

/** `script` runs a command in a pseudo-terminal, waits for it and passes its exit code on. */
function inTerminal(line: readonly string[], title: string): Pick<Launch, 'words' | 'env'> {
  const { words, env } = titledShell({ title, script: 'exec "$@"' }, line);
  const command = `exec ${words.map(shellQuote).join(' ')}`;
  return { words: ['script', '--quiet', '--return', '--command', command, '/dev/null'], env };
}

/** A script that joins the task's cgroups before anything forks. They are gone if the task has just exited. */
const joining = ({ cgroup }: ExecContext): string =>
  [
    ...(cgroup === undefined ? [] : joinFiles(cgroup)).map((file) => `echo 0 2>/dev/null >${shellQuote(file)}`),
    'exec "$@"',
  ].join('\n');

/** As in shells, a signal counts as 128 plus its number. */
async function exitCodeOf(child: ChildProcessWithoutNullStreams): Promise<number> {
  const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
  return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
}

function kill({ pid }: ChildProcessWithoutNullStreams, hasTerminal: boolean): void {
  if (pid === undefined) return;
  const groups = [pid];
  // A command with a terminal is a session leader, and its launchers may be too.
  for (let next = hasTerminal ? findChild(pid) : undefined; next !== undefined; next = findChild(next))
    groups.push(next);
  for (const group of groups.toReversed()) killGroup(group, 'SIGKILL');
}
