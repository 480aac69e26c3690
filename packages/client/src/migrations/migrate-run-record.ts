import { decodeValue, lenient, tryDecodeValue } from '@steppe/domain/decoding/internal';
import type { ProcessId } from '@steppe/runtime';
import { isSameProcess, processId } from '@steppe/runtime/internal';
import { basename, dirname, join, normalize } from 'node:path';
import * as v from 'valibot';
import { Directory, ifPresent, using } from '../alloc-fs/directory.js';
import { openTaskDirRecords, readTaskDirRecord } from './task-dir-records.js';
import { privateDirectory } from '../alloc-fs/records.js';
import type { CgroupPlan } from '../cgroups/cgroup-plan.js';
import type { TaskExit } from '../drivers/task-driver.js';
import { SHIM_EXIT } from '../drivers/supervisor/shim.js';
import { holdsFile, findSupervisorDir } from './confirm-process.js';
import { EXIT, RECORD, SHIM_EXIT_FILE, type RunStateFile } from '../drivers/supervisor/run-state-file.js';

interface TaskDirectories {
  readonly taskFolder: string;
  readonly logFolder?: string;
}

const CGROUPS = '/sys/fs/cgroup/';
/** Linux has at most 2²² pids, so this one never names a process. */
const NO_PROCESS: ProcessId = { pid: 2 ** 22 + 1, start: 'never' };
const DEFAULT_LOG_FILES = 10;
const DEFAULT_LOG_BYTES = 10 * 1_024 * 1_024;

const COUNT = v.pipe(v.number(), v.integer(), v.minValue(0), v.ltValue(2 ** 32));
const PROCESS = v.fallback(v.object({ pid: v.pipe(COUNT, v.minValue(2)), start: v.string() }), NO_PROCESS);
const CGROUP = v.object({ version: v.picklist([1, 2]), folders: lenient.list(v.string()) });

/** The record also has the fields of {@link PROCESS}, for the shim. */
const TASK_DIR_RUN = v.object({
  run: v.string(),
  supervisor: PROCESS,
  logs: lenient.object({
    maxFiles: v.fallback(v.pipe(COUNT, v.minValue(1)), DEFAULT_LOG_FILES),
    maxBytes: v.fallback(v.pipe(v.number(), v.minValue(1_024), v.transform(Math.floor)), DEFAULT_LOG_BYTES),
    disabled: lenient.flag,
  }),
  /** Only decides who owns the logs. */
  user: lenient.optional(v.object({ uid: COUNT, gid: COUNT })),
  cgroup: lenient.optional(CGROUP),
  heartbeatMs: v.fallback(COUNT, 0),
});

const TASK_DIR_EXIT = v.object({
  exitCode: v.pipe(v.number(), v.safeInteger()),
  signal: v.fallback(COUNT, 0),
  oomKilled: lenient.flag,
  reason: lenient.text,
});

/**
 * Moves the record of a run, which 0.1.0 kept in the task's directory, to the agent's records, unless those already have
 * one. The job could have forged it, so it is trusted only where the kernel confirms it, or where forgery harms only
 * the job.
 */
export function migrateRunRecord(task: TaskDirectories, stateFile: RunStateFile): void {
  const stored = readTaskDirRecord(task.taskFolder, RECORD);
  const claimed = tryDecodeValue(TASK_DIR_RUN, stored);
  if (claimed === undefined || stateFile.read() !== undefined) return;
  const { run, supervisor, logs, user, cgroup, heartbeatMs } = claimed;
  const exitFile = using(Directory.open(stateFile.folder, { createWithMode: 0o700 }), (records) => {
    // A shim that is running has this file open.
    const former = openTaskDirRecords(task.taskFolder);
    if (former?.lstat(SHIM_EXIT_FILE)?.isFile() === true)
      ifPresent(() => former.rename(SHIM_EXIT_FILE, records, SHIM_EXIT_FILE));
    former?.close();
    return records.lstat(SHIM_EXIT_FILE);
  });
  const shim = decodeValue(PROCESS, stored);
  const allocation = dirname(task.taskFolder);
  // Other systems cannot confirm anything, but have no driver that isolates processes either.
  const isConfirmed = (check: () => boolean): boolean => process.platform !== 'linux' || check();
  const isShim = isConfirmed(() => exitFile?.isFile() === true && holdsFile(shim.pid, SHIM_EXIT, exitFile));
  const isSupervisor = isConfirmed(() => findSupervisorDir(supervisor.pid) === privateDirectory(dirname(allocation)));
  const exit = readTaskDirExit(task.taskFolder);
  if (exit !== undefined) stateFile.writeExit(exit);
  stateFile.write({
    run,
    isImported: true,
    ...(isShim && isSameProcess(shim) ? processId(shim.pid) : NO_PROCESS),
    supervisor: isSupervisor && isSameProcess(supervisor) ? processId(supervisor.pid) : NO_PROCESS,
    logs: { folder: task.logFolder ?? join(allocation, 'alloc', 'logs'), task: basename(task.taskFolder), ...logs },
    user: user && { ...user, groups: [user.gid] },
    cgroup: cgroup && ownCgroups(cgroup, `${basename(allocation)}.${basename(task.taskFolder)}`),
    heartbeatMs,
  });
}

/** The exit status that a supervisor of 0.1.0 has recorded. */
export const readTaskDirExit = (taskDir: string): TaskExit | undefined =>
  tryDecodeValue(TASK_DIR_EXIT, readTaskDirRecord(taskDir, EXIT));

/** The supervisor kills every process in these cgroups, so they must be named after the task. */
function ownCgroups({ version, folders }: v.InferOutput<typeof CGROUP>, name: string): CgroupPlan | undefined {
  const own = folders.filter(
    (directory) =>
      directory === normalize(directory) &&
      directory.startsWith(CGROUPS) &&
      [name, `${name}.scope`].includes(basename(directory)),
  );
  return own.length > 0 ? { version, folders: own, files: [] } : undefined;
}
