import type { TaskEvent } from '@steppe/domain';
import { DISCONNECT_STOP_EVENT, PRIVATE_PORTS_EVENT } from '@steppe/domain/internal';
import { msToNanoseconds } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { TaskExit } from './drivers/task-driver.js';

/** An event without its time. */
export type UntimedEvent = Omit<TaskEvent, 'timeMs'>;

const event = (
  type: string,
  displayMessage: string,
  details: Readonly<Record<string, string>> = {},
  message = '',
): UntimedEvent => ({ type, message, displayMessage, details });

const restartSignaled = (reason: string): UntimedEvent => event('Restart Signaled', reason, { restart_reason: reason });

/** The usual reason for a restart, which is not shown. */
export const WITHIN_POLICY = 'Restart within policy';

/** Task events with Nomad's types and texts, which Nomad's tools show and users search for. */
export const TASK_EVENTS = {
  received: () => event('Received', 'Task received by client'),
  setup: () => event('Task Setup', 'Building Task Directory', {}, 'Building Task Directory'),
  setupFailure: (reason: string) => event('Setup Failure', reason, { fails_task: 'true', setup_error: reason }),
  hookFailed: (hook: string, reason: string) =>
    event('Task hook failed', `${hook}: ${reason}`, {}, `${hook}: ${reason}`),
  driverFailure: (reason: string) => event('Driver Failure', reason, { driver_error: reason }),
  validationFailure: (reason: string) => event('Failed Validation', reason, { validation_error: reason }),
  driverNote: (text: string) => event('Driver', text, { driver_message: text }),
  started: () => event('Started', 'Task started by client'),
  restoreFailed: () => event('Failed Restoring Task', 'failed to restore task; will not run until server is contacted'),
  terminated: ({ exitCode, signal, oomKilled, reason }: TaskExit) => {
    // Tools only show the text of an event, not its details.
    const message = reason === '' && oomKilled ? 'OOM Killed' : reason;
    return event(
      'Terminated',
      [
        `Exit Code: ${exitCode}`,
        ...(signal === 0 ? [] : [`Signal: ${signal}`]),
        ...(message === '' ? [] : [`Exit Message: ${JSON.stringify(message)}`]),
      ].join(', '),
      {
        exit_code: `${exitCode}`,
        signal: `${signal}`,
        oom_killed: `${oomKilled}`,
        ...(message === '' ? {} : { exit_message: message }),
      },
    );
  },
  restarting: (delayMs: number, reason: string) =>
    event(
      'Restarting',
      `${reason === '' || reason === WITHIN_POLICY ? '' : `${reason} - `}Task restarting in ${formatDurationMs(Math.round(delayMs))}`,
      { restart_reason: reason, start_delay: `${msToNanoseconds(Math.round(delayMs))}` },
    ),
  restartSignaled,
  notRestarting: (reason: string) => event('Not Restarting', reason, { fails_task: 'true', restart_reason: reason }),
  signaling: (signal: string, reason: string) =>
    event('Signaling', `Task being sent signal ${signal}${reason === '' ? '' : `: ${reason}`}`, {
      task_signal: signal,
      ...(reason === '' ? {} : { task_signal_reason: reason }),
    }),
  killing: (timeoutMs: number) =>
    event('Killing', `Sent interrupt. Waiting ${formatDurationMs(Math.round(timeoutMs))} before force killing`, {
      kill_timeout: formatDurationMs(Math.round(timeoutMs)),
    }),
  /** A kill for a reason other than a user's request. */
  killingBecause: (reason: string) => event('Killing', reason),
  unhealthy: (reason: string) => event('Alloc Unhealthy', reason, {}, reason),
  /** A signal event with a custom message. */
  signalingBecause: (signal: string, reason: string) => event('Signaling', reason, { task_signal: signal }),
  hookMessage: (text: string) => event('Task hook message', text, {}, text),
  template: (text: string) => event('Template', text, {}, text),
  waitingForDelay: (delayMs: number) =>
    event(
      'Waiting for shutdown delay',
      `Waiting for shutdown_delay of ${formatDurationMs(Math.round(delayMs))} before killing the task.`,
    ),
  skippingDelay: (delayMs: number) =>
    event(
      'Skipping shutdown delay',
      `Skipping shutdown_delay of ${formatDurationMs(Math.round(delayMs))} before killing the task.`,
    ),
  killed: () => event('Killed', 'Task successfully killed'),
  siblingFailed: (sibling: string) =>
    event('Sibling Task Failed', `Task's sibling "${sibling}" failed`, { failed_sibling: sibling }),
  leaderDead: () => event('Leader Task Dead', 'Leader Task in Group dead'),
  mainDead: () => event('Main Tasks Dead', 'Main tasks in the group died'),
} as const;

/** Events that only the runners record. */
export const RUNNER_EVENTS = {
  rebooted: () => restartSignaled('The node has rebooted'),
  shuttingDown: () => restartSignaled('The node is shutting down'),
  networkReplaced: () => restartSignaled('The network of the group has been replaced'),
  privatePorts: (problem: string | undefined) =>
    problem === undefined
      ? event(PRIVATE_PORTS_EVENT, "The private ports now admit only the region's machines")
      : event(PRIVATE_PORTS_EVENT, `The private ports are open to everybody on this node: ${problem}`, { problem }),
  disconnected: () => event(DISCONNECT_STOP_EVENT, 'No contact with the servers for stop_on_client_after'),
  diskExceeded: (usedMb: number, sizeMb: number) =>
    event(
      'Disk Resources Exceeded',
      `The node is under disk pressure, and the allocation uses ${usedMb} MiB with an ephemeral_disk size of ${sizeMb} MiB`,
    ),
  poststopLimit: (limitMs: number) =>
    event(
      'Killing',
      `The allocation has been deleted, and its poststop tasks have exceeded ${formatDurationMs(Math.round(limitMs))}`,
    ),
} as const;
