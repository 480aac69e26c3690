import type { Clock } from '@steppe/runtime';
import { killGroup, raceDeadline } from '@steppe/runtime/internal';
import { readSync } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { explainRefusedForks, pidsCgroup } from '../../cgroups/refused-forks.js';
import { endCgroup } from '../../cgroups/task-cgroup.js';
import type { TaskExit } from '../task-driver.js';
import { demandOfProcesses } from './cpu-demand.js';
import { LONG_BEAT, overdueReason, Watchdog } from './watchdog.js';
import { RotatingFile } from './rotating-file.js';
import type { RunRecord } from './supervised-command.js';

/** File descriptors to read a run's output from. */
export interface RunOutput {
  readonly stdout: number;
  readonly stderr: number;
  readonly heartbeat: number | undefined;
}

interface RunWatch {
  readonly clock: Clock;
  readonly ended: Promise<TaskExit>;
  /** The task's `recordsDirectory`. */
  readonly records: string;
  /** Whether this supervisor has taken the run over from another, so that its pipes may hold output of any age. */
  readonly isAdopted?: boolean;
}

/** The most that a pipe holds, unless the system's limit was raised. */
const PIPE_BYTES = 1_024 * 1_024;
/** How long to drain remaining output after the exit, milliseconds. */
const DRAIN_MS = 2_000;

/**
 * Writes the output of a run to its logs, and kills the run if its heartbeat stops. Resolves with the exit status once
 * all output is written.
 */
export async function watchRun(record: RunRecord, output: RunOutput, watch: RunWatch): Promise<TaskExit> {
  const { clock, ended } = watch;
  const { pid, heartbeatMs } = record;
  let reason = '';
  const watchdog = new Watchdog(heartbeatMs, {
    clock,
    observe: () => demandOfProcesses(pid),
    onOverdue: () => {
      reason = overdueReason(heartbeatMs);
      killGroup(pid, 'SIGKILL');
    },
  });
  const beat = (marks: Buffer): void => watchdog.beat(marks.includes(LONG_BEAT, -1));
  const streams = [
    keep(output.stdout, record, 'stdout', watch),
    keep(output.stderr, record, 'stderr', watch),
    ...(output.heartbeat === undefined ? [] : [read(output.heartbeat, beat)]),
  ];
  const exit = await ended;
  watchdog.stop();
  // Kills processes that are left in the group after its leader has ended.
  killGroup(pid, 'SIGKILL');
  const last = await endLimits(record, exit, clock);
  // Processes that the command started in other groups may keep its output open.
  const drained = Promise.all(streams.map(({ closed }) => closed));
  await raceDeadline({ clock, timeoutMs: DRAIN_MS }, () => drained).catch(() => undefined);
  for (const { close } of streams) close();
  return { ...last, reason: reason || last.reason };
}

/** Kills processes that have escaped the process group of a run, and detects the limits that it has hit. */
export async function endLimits({ cgroup }: RunRecord, exit: TaskExit, clock: Clock): Promise<TaskExit> {
  // A reason would turn a success into a failure.
  const refusal = exit.exitCode === 0 ? '' : explainRefusedForks(pidsCgroup(cgroup));
  const hasOomKills = cgroup !== undefined && (await endCgroup(cgroup, clock));
  const oomKilled = exit.oomKilled || (hasOomKills && exit.signal === constants.signals.SIGKILL);
  return { ...exit, oomKilled, reason: exit.reason || (oomKilled ? '' : refusal) };
}

interface Stream {
  readonly closed: Promise<void>;
  readonly close: () => void;
}

function read(descriptor: number, take: (chunk: Buffer) => void, finish = (): void => undefined): Stream {
  const socket = new Socket({ fd: descriptor, readable: true, writable: false });
  socket.on('data', take);
  socket.on('error', () => undefined);
  const closed = new Promise<void>((resolve) => {
    socket.once('close', () => {
      finish();
      resolve();
    });
  });
  return { closed, close: () => socket.destroy() };
}

function keep(descriptor: number, { logs, user }: RunRecord, name: 'stdout' | 'stderr', watch: RunWatch): Stream {
  const { clock, records: timesFolder, isAdopted = false } = watch;
  const { folder, task, maxFiles, maxBytes, disabled } = logs;
  if (disabled) return read(descriptor, () => undefined);
  const file = new RotatingFile({ folder, name: `${task}.${name}`, maxFiles, maxBytes, owner: user, timesFolder });
  if (isAdopted) file.write(readBacklog(descriptor));
  return read(
    descriptor,
    (chunk) => file.write(chunk, clock.now()),
    () => file.close(),
  );
}

function readBacklog(descriptor: number): Uint8Array {
  const buffer = Buffer.allocUnsafe(PIPE_BYTES);
  try {
    return buffer.subarray(0, readSync(descriptor, buffer));
  } catch {
    // The pipe is empty, and does not block.
    return new Uint8Array();
  }
}
