import type { ProcessId } from '@steppe/runtime';
import { isSameProcess, processId } from '@steppe/runtime';
import { basename, dirname, join, normalize } from 'node:path';
import { Directory, ifPresent, using } from '../../alloc-fs/directory.js';
import { openLegacyRecords, readLegacyRecord } from '../../alloc-fs/legacy-records.js';
import { privateDirectory } from '../../alloc-fs/records.js';
import type { CgroupPlan } from '../../cgroups/cgroup-plan.js';
import type { TaskExit } from '../task-driver.js';
import { SHIM_EXIT } from './shim.js';
import { holdsFile, supervisorDirOf } from './own-processes.js';
import type { RunStateFile } from './run-state-file.js';
import { EXIT, SHIM_EXIT_FILE, RECORD } from './run-state-file.js';
import type { RunRecord } from './supervised-command.js';

interface LegacyTask {
  readonly taskFolder: string;
  readonly logFolder?: string;
}

type Fields = Readonly<Record<string, unknown>>;

const CGROUPS = '/sys/fs/cgroup/';
/** Linux has at most 2²² pids, so this one never names a process. */
const NO_PROCESS: ProcessId = { pid: 2 ** 22 + 1, start: 'never' };
const DEFAULT_LOG_FILES = 10;
const DEFAULT_LOG_BYTES = 10 * 1_024 * 1_024;

/**
 * Imports the run state that an earlier release kept in a task's directory, unless the agent's records already have
 * one. The job could have forged it, so it is trusted only where the kernel confirms it, or where forgery harms only
 * the job.
 */
export function importLegacyRunState(task: LegacyTask, stateFile: RunStateFile): void {
  const claimed = fieldsOf(readLegacyRecord(task.taskFolder, RECORD));
  const { run } = claimed;
  if (typeof run !== 'string' || stateFile.read() !== undefined) return;
  const exitFile = using(Directory.open(stateFile.folder, { createWithMode: 0o700 }), (records) => {
    // A shim that is running has this file open.
    const legacy = openLegacyRecords(task.taskFolder);
    if (legacy?.lstat(SHIM_EXIT_FILE)?.isFile() === true)
      ifPresent(() => legacy.rename(SHIM_EXIT_FILE, records, SHIM_EXIT_FILE));
    legacy?.close();
    return records.lstat(SHIM_EXIT_FILE);
  });
  const shim = processOf(claimed);
  const supervisor = processOf(fieldsOf(claimed['supervisor']));
  const allocation = dirname(task.taskFolder);
  // Other systems cannot confirm anything, but have no driver that isolates processes either.
  const isConfirmed = (check: () => boolean): boolean => process.platform !== 'linux' || check();
  const isShim = isConfirmed(() => exitFile?.isFile() === true && holdsFile(shim.pid, SHIM_EXIT, exitFile));
  const isSupervisor = isConfirmed(() => supervisorDirOf(supervisor.pid) === privateDirectory(dirname(allocation)));
  const exit = legacyExit(task.taskFolder);
  if (exit !== undefined) stateFile.writeExit(exit);
  stateFile.write({
    run,
    isImported: true,
    ...(isShim && isSameProcess(shim) ? processId(shim.pid) : NO_PROCESS),
    supervisor: isSupervisor && isSameProcess(supervisor) ? processId(supervisor.pid) : NO_PROCESS,
    logs: logsOf(fieldsOf(claimed['logs']), task),
    user: userOf(fieldsOf(claimed['user'])),
    cgroup: cgroupOf(fieldsOf(claimed['cgroup']), `${basename(allocation)}.${basename(task.taskFolder)}`),
    heartbeatMs: countOf(claimed['heartbeatMs']) ?? 0,
  });
}

/** The exit status that a supervisor of an earlier release has recorded. */
export function legacyExit(taskDir: string): TaskExit | undefined {
  const { exitCode, signal, oomKilled, reason } = fieldsOf(readLegacyRecord(taskDir, EXIT));
  if (!Number.isSafeInteger(exitCode)) return undefined;
  return {
    exitCode: Number(exitCode),
    signal: countOf(signal) ?? 0,
    oomKilled: oomKilled === true,
    reason: typeof reason === 'string' ? reason : '',
  };
}

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? { ...value } : {});

const countOf = (value: unknown): number | undefined =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 32 ? value : undefined;

function processOf({ pid, start }: Fields): ProcessId {
  const number = countOf(pid) ?? 0;
  return number > 1 && typeof start === 'string' ? { pid: number, start } : NO_PROCESS;
}

const logsOf = (
  { maxFiles, maxBytes, disabled }: Fields,
  { taskFolder, logFolder }: LegacyTask,
): RunRecord['logs'] => ({
  folder: logFolder ?? join(dirname(taskFolder), 'alloc', 'logs'),
  task: basename(taskFolder),
  maxFiles: countOf(maxFiles) || DEFAULT_LOG_FILES,
  maxBytes: typeof maxBytes === 'number' && maxBytes >= 1_024 ? Math.floor(maxBytes) : DEFAULT_LOG_BYTES,
  disabled: disabled === true,
});

/** Only decides who owns the logs. */
function userOf(user: Fields): RunRecord['user'] {
  const [uid, gid] = [countOf(user['uid']), countOf(user['gid'])];
  return uid === undefined || gid === undefined ? undefined : { uid, gid, groups: [gid] };
}

/** The supervisor kills every process in these cgroups, so they must be named after the task. */
function cgroupOf({ version, folders }: Fields, name: string): CgroupPlan | undefined {
  const isOwn = (directory: unknown): directory is string =>
    typeof directory === 'string' &&
    directory === normalize(directory) &&
    directory.startsWith(CGROUPS) &&
    [name, `${name}.scope`].includes(basename(directory));
  const own = Array.isArray(folders) ? folders.filter(isOwn) : [];
  return (version === 1 || version === 2) && own.length > 0 ? { version, folders: own, files: [] } : undefined;
}
