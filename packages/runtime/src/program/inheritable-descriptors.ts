import type { StdioOptions } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';

const FDINFO = '/proc/self/fdinfo';
const O_CLOEXEC = 0o2_000_000;
const STDERR = 2;

let devNull: number | undefined;
let areClosed = false;

/**
 * Extends the `stdio` of `spawn`, so that the child gets no other open file of this process. Node.js cannot close
 * descriptors in a child, so the child has `/dev/null` in their place.
 */
export function exclusiveStdio(stdio: Exclude<StdioOptions, string>): StdioOptions {
  const extended = [...stdio];
  for (const descriptor of areClosed ? [] : listInheritable()) {
    while (extended.length <= descriptor) extended.push('ignore');
    devNull ??= openSync('/dev/null', 'r');
    if (extended[descriptor] === 'ignore') extended[descriptor] = devNull;
  }
  return extended;
}

/** For a helper that starts many children: one call at its start saves the search for each. */
export function closeInheritableDescriptors(): void {
  for (const descriptor of listInheritable()) closeSync(descriptor);
  areClosed = true;
}

/** Node.js sets close-on-exec on its own descriptors, but not on all that it inherits or that native libraries open. */
function listInheritable(): readonly number[] {
  const open = unlessMissing(() => readdirSync(FDINFO)) ?? [];
  return open.map(Number).filter((descriptor) => descriptor > STDERR && isInheritable(descriptor));
}

function isInheritable(descriptor: number): boolean {
  const info = unlessMissing(() => readFileSync(`${FDINFO}/${descriptor}`, 'utf8')) ?? '';
  const flags = /^flags:\t(\d+)/m.exec(info)?.[1];
  return flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
}

/**
 * Only Linux has the directory, and another thread may close a descriptor at any time. Without a free descriptor, the
 * start fails too, and reports that.
 */
function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
