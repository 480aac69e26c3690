import {
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  NANOSECONDS,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  UNIX_TIME,
} from '@steppe/http/schema';

const TASK_EVENT = named(
  'TaskEvent',
  objectOf({
    Details: mapOf(TEXT),
    DiskLimit: INTEGER,
    DisplayMessage: TEXT,
    DownloadError: TEXT,
    DriverError: TEXT,
    DriverMessage: TEXT,
    ExitCode: INTEGER,
    FailedSibling: TEXT,
    FailsTask: FLAG,
    GenericSource: TEXT,
    KillError: TEXT,
    KillReason: TEXT,
    KillTimeout: NANOSECONDS,
    Message: TEXT,
    RestartReason: TEXT,
    SetupError: TEXT,
    Signal: INTEGER,
    StartDelay: NANOSECONDS,
    TaskSignal: TEXT,
    TaskSignalReason: TEXT,
    Time: UNIX_TIME,
    Type: TEXT,
    ValidationError: TEXT,
    VaultError: TEXT,
  }),
);

/** State of a task, with its newest events. */
export const TASK_STATE = named(
  'TaskState',
  objectOf({
    Events: orNull(listOf(TASK_EVENT)),
    Failed: FLAG,
    FinishedAt: orNull(TIME),
    LastRestart: orNull(TIME),
    Paused: TEXT,
    Restarts: INTEGER,
    StartedAt: orNull(TIME),
    State: oneOf('pending', 'running', 'dead'),
  }),
);
