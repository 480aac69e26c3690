import { isSameProcess, PROCESSES } from '@steppe/runtime/internal';
import { readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { Directory, ifPresent, using } from '../alloc-fs/directory.js';
import { recordsDirectory } from '../alloc-fs/records.js';
import type { Bind } from '../drivers/exec/system-view.js';
import { isIsolated } from '../drivers/exec/waiting-shell.js';
import { findChild } from '../drivers/supervisor/process-group.js';
import { RunStateFile } from '../drivers/supervisor/run-state-file.js';

export interface ObservedTask {
  readonly isUnlimited: boolean;
  readonly isUnfiltered: boolean;
  /** Paths of the node that it sees although they are hidden. */
  readonly visible: readonly string[];
}

/**
 * Looks at a running process task, which keeps the isolation that it was started with.
 * @param hidden - `undefined` for a task without a sandbox
 */
export function observeTask(taskDir: string, hidden: readonly Bind[] | undefined): ObservedTask | undefined {
  const record = new RunStateFile(recordsDirectory(taskDir)).read();
  if (record === undefined || !isSameProcess(record)) return undefined;
  const isUnlimited = record.cgroup === undefined;
  const shell = hidden && findChild(record.pid);
  if (hidden === undefined || shell === undefined || !isIsolated(shell))
    return { isUnlimited, isUnfiltered: false, visible: [] };
  // The task's root is mounted on top of that of its waiting shell.
  return ifPresent(() =>
    using(Directory.open(`${PROCESSES}/${shell}/root/..`), (root) => ({
      isUnlimited,
      isUnfiltered: readFileSync(`${PROCESSES}/${shell}/status`, 'utf8').includes('\nSeccomp:\t0\n'),
      visible: hidden.filter((each) => shows(root, each)).map(({ source }) => source),
    })),
  );
}

/** Compares times, because an overlay changes the device and inode numbers. */
function shows(root: Directory, { source, target }: Bind): boolean {
  const parents = target.split('/').slice(1, -1);
  const seen = ifPresent(() => using(root.descend(parents), (parent) => parent.lstat(posix.basename(target))));
  const real = statSync(source, { throwIfNoEntry: false });
  return seen !== undefined && seen.ctimeMs === real?.ctimeMs && seen.mode === real.mode;
}
