import type { ProcessId } from '@steppe/runtime';
import type { TaskExit } from '../task-driver.js';
import type { RunRecord } from './supervised-command.js';

// Without schemas, because the supervisor would have to load them and has to stay small.

type Fields = Readonly<Record<string, unknown>>;

const objectOrEmpty = (value: unknown): Fields => Object(value) as Fields;

const hasTypes = (value: unknown, types: Readonly<Record<string, string>>): boolean =>
  Object.entries(types).every(([key, type]) => typeof objectOrEmpty(value)[key] === type);

/** Signals for a pid below 1 would go to other processes. */
const isProcess = (value: unknown): value is ProcessId =>
  hasTypes(value, { pid: 'number', start: 'string' }) && Number(objectOrEmpty(value)['pid']) > 0;

/** Decodes `run.json`; `undefined` if it is invalid. */
export function decodeRunRecord(value: unknown): RunRecord | undefined {
  const { run, supervisor, logs, user, cgroup, heartbeatMs = 0 } = objectOrEmpty(value);
  const isValid =
    isProcess(value) &&
    isProcess(supervisor) &&
    typeof run === 'string' &&
    typeof heartbeatMs === 'number' &&
    hasTypes(logs, { folder: 'string', task: 'string', maxFiles: 'number', maxBytes: 'number' }) &&
    (user === undefined || hasTypes(user, { uid: 'number', gid: 'number' })) &&
    (cgroup === undefined || Array.isArray(objectOrEmpty(cgroup)['folders']));
  return isValid ? ({ ...value, heartbeatMs } as RunRecord) : undefined;
}

/** Decodes `exit.json`; `undefined` if it is invalid. */
export function decodeTaskExit(value: unknown): TaskExit | undefined {
  const exit = { signal: 0, oomKilled: false, reason: '', ...objectOrEmpty(value) };
  const isValid = hasTypes(exit, { exitCode: 'number', signal: 'number', oomKilled: 'boolean', reason: 'string' });
  return isValid ? (exit as TaskExit) : undefined;
}
