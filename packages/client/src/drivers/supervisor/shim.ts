import { runProgramSync, shellQuote, startProgram, titledShell } from '@steppe/runtime/internal';
import type { ChildProcess } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { constants as system } from 'node:os';
import { resolve } from 'node:path';
import type { Duplex } from 'node:stream';
import { joinFiles } from '../../cgroups/task-cgroup.js';
import { isExecutable } from '../../host/file-checks.js';
import type { TaskExit } from '../task-driver.js';
import { launchOf } from './launch.js';
import { exitOfShell, exitOfSignal } from './run-state-file.js';
import type { SupervisedCommand } from './supervised-command.js';
import { TOOL_PATH, userSwitch, type SystemTools } from '../../host/system-tools.js';

/** File descriptors passed to a shim. */
export interface ShimFiles {
  readonly stdout: number;
  readonly stderr: number;
  readonly exit: number;
  readonly heartbeat: number | undefined;
}

/** File descriptors that a shim uses for its command's output. */
export const SHIM_STDOUT = 1;
export const SHIM_HEARTBEAT = 3;
export const SHIM_STDERR = 5;
const SHIM_CONTROL = 4;
export const SHIM_EXIT = 6;

/** Status reported by a shim. */
export interface ShimStatus {
  /** Resolves when signals reach the command (earlier ones could be lost), or when it has ended. */
  readonly started: Promise<void>;
  readonly ended: Promise<TaskExit>;
}

/** Tells a shim to start its command, and reads its status. */
export function runShim(shim: ChildProcess): ShimStatus {
  const control = shim.stdio[SHIM_CONTROL] as Duplex;
  control.on('error', () => undefined);
  let text = '';
  const ended = new Promise<TaskExit>((resolve) => {
    control.on('data', (chunk: Buffer) => {
      text += String(chunk);
      const code = /^ended (\d+)$/m.exec(text)?.[1];
      if (code !== undefined) resolve(exitOfShell(Number(code)));
    });
    // The whole process group was killed.
    shim.once('exit', (_code, signal) => resolve(exitOfSignal(system.signals[signal ?? 'SIGKILL'])));
  });
  const heard = new Promise<void>((resolve) => {
    control.once('data', () => resolve());
  });
  control.write('go\n');
  return { started: Promise.race([heard, ended.then(() => undefined)]), ended };
}

/**
 * Starts a shim: a shell that runs the command when told `go`, waits for it and records its exit status, so that a
 * task does not depend on a supervisor. If `go` never comes, the shim exits, so that nothing runs without a record.
 * It leads the command's process group and survives every signal to that group except SIGKILL. After the command has
 * ended, it stays to preserve the last output, until its supervisor or a later one kills the rest of the group.
 */
export function startShim(command: SupervisedCommand, files: ShimFiles, tools: SystemTools): ChildProcess {
  const { user, folder, isolated, title = 'steppe-task' } = command;
  const isSwitched = user !== undefined && tools.hasUserSwitch;
  const launcher = [...(isSwitched ? ['chroot', ...userSwitch(user)] : []), ...(isolated?.launcher ?? [])];
  const { command: program, args } = isolated ?? command;
  const entersDir = isolated === undefined || isolated.entersFolder === true;
  const { env, words, cwd } = launchOf(
    { launcher, command: [program, ...args], env: command.env, folder: entersDir ? folder : undefined },
    tools,
  );
  const shell = titledShell({ title, script: script(command) }, words);
  return startProgram(shell.words[0], shell.words.slice(1), {
    cwd,
    env: { ...env, ...shell.env },
    detached: true,
    // Without `chroot`, Node.js switches the user, but without supplementary groups.
    ...(user === undefined || isSwitched ? {} : { uid: user.uid, gid: user.gid }),
    stdio: ['ignore', files.stdout, 'ignore', files.heartbeat ?? 'ignore', 'pipe', files.stderr, files.exit],
  });
}

/**
 * Signals that terminate a process by default. Some real-time signals are missing because the C library reserves them.
 */
const TRAPPED = [
  ...Object.entries(system.signals)
    .filter(([name]) => !/^SIG(KILL|STOP|CONT|CHLD|ILL|TRAP|BUS|FPE|SEGV|SYS|WINCH|URG|INFO)$/.test(name))
    .map(([, number]) => number),
  ...(process.platform === 'linux' ? Array.from({ length: 31 }, (_, i) => 34 + i) : []),
];

/** Writing 0 moves the writing process into the cgroup. */
const join = (file: string): string => `echo 0 >${shellQuote(file)} 2>&5 || exit 126`;

const script = ({ oomScoreAdj, cgroup }: SupervisedCommand): string => `
read -r go <&4 || exit 0
trap : ${[...new Set(TRAPPED)].join(' ')}
(
  ${oomScoreAdj === undefined || process.platform !== 'linux' ? '' : `echo ${oomScoreAdj} >/proc/self/oom_score_adj`}
  ${cgroup === undefined ? '' : joinFiles(cgroup).map(join).join('\n  ')}
  echo started >&4
  exec "$@" 2>&5 6>&- 5>&- 4>&-
)
code=$?
echo "ended $code" >&6
echo "ended $code" >&4
read -r never <&4
while :; do sleep 60; done`;

/**
 * Checks that the command can be started.
 * @throws an `Error` with the message that `spawn` would report
 */
export function assertStartable({ command, isolated, folder, user }: SupervisedCommand, tools: SystemTools): void {
  accessSync(folder, constants.X_OK);
  // Only its launcher can find the command.
  if (isolated !== undefined) return;
  const file = resolve(folder, command);
  const found = command.includes('/') ? statSync(file, { throwIfNoEntry: false }) : undefined;
  if (found === undefined) throw new Error(`spawn ${command} ENOENT`);
  const mayRun = (path: string): boolean => {
    if (user === undefined) return isExecutable(path);
    const test = ['test', '-x', path];
    const env = { PATH: TOOL_PATH };
    try {
      if (tools.hasUserSwitch) runProgramSync('chroot', [...userSwitch(user), ...test], { env });
      else runProgramSync('test', test.slice(1), { env, uid: user.uid, gid: user.gid });
      return true;
    } catch {
      return false;
    }
  };
  if (user !== undefined && !mayRun(folder)) throw new Error(`EACCES: permission denied, access '${folder}'`);
  if (!found.isFile() || !mayRun(file)) throw new Error(`spawn ${command} EACCES`);
}
