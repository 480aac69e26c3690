import { parseGoDuration } from '@steppe/values';
import type { TaskEvent, TaskState } from '../allocation/task-state.js';
import { encodeTimestamp } from './timestamp.js';

type Details = TaskEvent['details'];

/** Texts that Nomad's API shows beside the details of an event as well, by their names in the details. */
const TEXTS: readonly (readonly [name: string, detail: string])[] = [
  ['DownloadError', 'download_error'],
  ['DriverError', 'driver_error'],
  ['DriverMessage', 'driver_message'],
  ['FailedSibling', 'failed_sibling'],
  ['GenericSource', 'generic_source'],
  ['KillError', 'kill_error'],
  ['KillReason', 'kill_reason'],
  ['RestartReason', 'restart_reason'],
  ['SetupError', 'setup_error'],
  ['TaskSignal', 'task_signal'],
  ['TaskSignalReason', 'task_signal_reason'],
  ['ValidationError', 'validation_error'],
  ['VaultError', 'vault_error'],
];

/** Encodes the states of an allocation's tasks for the API; `null` if there are none. */
export function encodeTaskStates(states: Readonly<Record<string, TaskState>>): object | null {
  const entries = Object.entries(states);
  return entries.length === 0 ? null : Object.fromEntries(entries.map(([name, state]) => [name, encodeState(state)]));
}

const encodeState = (state: TaskState) => ({
  Events: state.events.length === 0 ? null : state.events.map(encodeEvent),
  Failed: state.failed,
  FinishedAt: timeOrNull(state.finishedAtMs),
  LastRestart: timeOrNull(state.lastRestartMs),
  Paused: '',
  Restarts: state.restarts,
  StartedAt: timeOrNull(state.startedAtMs),
  State: state.state,
});

function encodeEvent({ type, timeMs, message, displayMessage, details }: TaskEvent): object {
  const wire: Record<string, unknown> = {
    Details: message === '' ? details : { message, ...details },
    DiskLimit: 0,
    DisplayMessage: displayMessage,
    ExitCode: numberIn(details, 'exit_code'),
    FailsTask: details['fails_task'] === 'true',
    KillTimeout: durationIn(details, 'kill_timeout'),
    Message: message || (details['exit_message'] ?? ''),
    Signal: numberIn(details, 'signal'),
    StartDelay: numberIn(details, 'start_delay'),
    Time: BigInt(Math.round(timeMs * 1_000)) * 1_000n,
    Type: type,
  };
  for (const [name, detail] of TEXTS) wire[name] = details[detail] ?? '';
  return wire;
}

const timeOrNull = (ms: number): string | null => (ms === 0 ? null : encodeTimestamp(ms));

/** 0 if the detail is missing or no integer: signals that a user sends are names. */
function numberIn(details: Details, name: string): number {
  const value = Number(details[name] ?? 0);
  return Number.isInteger(value) && Math.abs(value) < 2 ** 63 ? value : 0;
}

/** Nanoseconds. 0 if the detail is no duration, because one node's event must not break a list of all allocations. */
function durationIn(details: Details, name: string): number {
  const text = details[name];
  try {
    return text === undefined ? 0 : Number(parseGoDuration(text));
  } catch {
    return 0;
  }
}
