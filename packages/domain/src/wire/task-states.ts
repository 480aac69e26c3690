import { parseGoDuration } from '@steppe/values';
import type { TaskEvent, TaskState } from '../allocation/task-state.js';
import { computed, field, type ComputedField } from './computed-object.js';
import {
  encoderOf,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  NANOSECONDS,
  oneOf,
  orNull,
  TEXT,
  TIME,
  UNIX_TIME,
} from './json-schema.js';
import { unixNanoseconds } from './wire-schema.js';

type Details = TaskEvent['details'];

/** Nomad's API shows some details of an event as fields as well. */
const detail = (name: string): ComputedField<TaskEvent, string> => field(TEXT, ({ details }) => details[name] ?? '');

const TASK_EVENT = computed<TaskEvent>('TaskEvent')({
  Details: field(mapOf(TEXT), ({ message, details }) => (message === '' ? details : { message, ...details })),
  DiskLimit: field(INTEGER, () => 0),
  DisplayMessage: field(TEXT, (event) => event.displayMessage),
  DownloadError: detail('download_error'),
  DriverError: detail('driver_error'),
  DriverMessage: detail('driver_message'),
  ExitCode: field(INTEGER, ({ details }) => numberIn(details, 'exit_code')),
  FailedSibling: detail('failed_sibling'),
  FailsTask: field(FLAG, ({ details }) => details['fails_task'] === 'true'),
  GenericSource: detail('generic_source'),
  KillError: detail('kill_error'),
  KillReason: detail('kill_reason'),
  KillTimeout: field(NANOSECONDS, ({ details }) => durationIn(details, 'kill_timeout')),
  Message: field(TEXT, ({ message, details }) => message || (details['exit_message'] ?? '')),
  RestartReason: detail('restart_reason'),
  SetupError: detail('setup_error'),
  Signal: field(INTEGER, ({ details }) => numberIn(details, 'signal')),
  StartDelay: field(NANOSECONDS, ({ details }) => numberIn(details, 'start_delay')),
  TaskSignal: detail('task_signal'),
  TaskSignalReason: detail('task_signal_reason'),
  Time: field(UNIX_TIME, (event) => unixNanoseconds(event.timeMs)),
  Type: field(TEXT, (event) => event.type),
  ValidationError: detail('validation_error'),
  VaultError: detail('vault_error'),
});

/** State of a task, with its newest events. */
export const TASK_STATE_JSON = computed<TaskState>('TaskState')({
  Events: field(orNull(listOf(TASK_EVENT)), ({ events }) => (events.length === 0 ? null : events)),
  Failed: field(FLAG, (task) => task.failed),
  FinishedAt: field(orNull(TIME), (task) => task.finishedAtMs || null),
  LastRestart: field(orNull(TIME), (task) => task.lastRestartMs || null),
  Paused: field(TEXT, () => ''),
  Restarts: field(INTEGER, (task) => task.restarts),
  StartedAt: field(orNull(TIME), (task) => task.startedAtMs || null),
  State: field(oneOf<string>('pending', 'running', 'dead'), (task) => task.state),
});
const encodeState = encoderOf(TASK_STATE_JSON);

/** Encodes the states of an allocation's tasks for the API; `null` if there are none. */
export function encodeTaskStates(states: Readonly<Record<string, TaskState>>): object | null {
  const entries = Object.entries(states);
  return entries.length === 0 ? null : Object.fromEntries(entries.map(([name, state]) => [name, encodeState(state)]));
}

/** 0 if the detail is missing or no integer: signals that a user sends are names. */
function numberIn(details: Details, name: string): number {
  const value = Number(details[name] ?? 0);
  return Number.isInteger(value) && Math.abs(value) < 2 ** 63 ? value : 0;
}

/** Nanoseconds. 0 if the detail is not a duration, because one node's event must not break a list of all allocations. */
function durationIn(details: Details, name: string): number {
  const text = details[name];
  try {
    return text === undefined ? 0 : Number(parseGoDuration(text));
  } catch {
    return 0;
  }
}
