import { dirname } from 'node:path';
import { isSync, isWrite, type SystemCall } from './system-calls.js';

/** The history of a file or directory, which follows it through renames. Paths must be absolute and free of symlinks. */
interface Entry {
  /** The call that gave it its current name. */
  named: SystemCall;
  isNameFlushed: boolean;
  /** The last write. */
  written?: SystemCall;
  isContentFlushed: boolean;
  /** A power cut can then leave an empty or partial file under the final name. */
  wasNamedTooEarly: boolean;
}

/**
 * Finds what a power cut at the start of the call `promise` could take from a file or directory that was created in the
 * trace. A flush counts only if it began after the change had returned, and returned before the promise.
 * @returns the missing steps; none for write, sync, rename, and sync of its directory and of the parent of each new one
 */
export function findLosses(calls: readonly SystemCall[], path: string, promise: SystemCall): readonly string[] {
  const entries = replay(calls, promise);
  const entry = entries.get(path);
  if (entry === undefined) return ['it has not been created'];
  const losses: string[] = [];
  if (entry.written === undefined && !entry.named.name.startsWith('mkdir')) losses.push('it has not been written');
  if (entry.wasNamedTooEarly) losses.push('it was renamed before its content was flushed');
  else if (!entry.isContentFlushed) losses.push('its content is not flushed');
  if (!entry.isNameFlushed) losses.push('its name is not flushed');
  for (let parent = dirname(path); entries.has(parent); parent = dirname(parent))
    if (entries.get(parent)?.isNameFlushed === false) losses.push(`the name of ${parent} is not flushed`);
  return losses;
}

function replay(calls: readonly SystemCall[], promise: SystemCall): ReadonlyMap<string, Entry> {
  const entries = new Map<string, Entry>();
  // A change may reach the disk as soon as it begins, but a flush guarantees nothing until it returns.
  const timeOf = (call: SystemCall): number => (isSync(call) ? call.end : call.start);
  const earlier = calls.filter((call) => timeOf(call) < promise.start).toSorted((a, b) => timeOf(a) - timeOf(b));
  for (const call of earlier) {
    const entry = entries.get(call.target);
    if (isSync(call)) flush(entries, call);
    else if (isWrite(call) && entry !== undefined) Object.assign(entry, { written: call, isContentFlushed: false });
    else if (/^(rename|link)/.test(call.name)) move(entries, call);
    else if (call.name.startsWith('mkdir')) entries.set(call.strings[0] ?? '', created(call));
    else if (call.name === 'openat' && call.text.includes(entry === undefined ? 'O_CREAT' : 'O_EXCL'))
      entries.set(call.target, created(call));
  }
  return entries;
}

const created = (named: SystemCall): Entry => ({
  named,
  isNameFlushed: false,
  isContentFlushed: true,
  wasNamedTooEarly: false,
});

function flush(entries: ReadonlyMap<string, Entry>, { target, start }: SystemCall): void {
  for (const [path, entry] of entries) {
    if (path === target && (entry.written?.end ?? -1) < start) entry.isContentFlushed = true;
    if (dirname(path) === target && entry.named.end < start) entry.isNameFlushed = true;
  }
}

/** A link counts as a rename, because Steppe removes the old name at once. */
function move(entries: Map<string, Entry>, call: SystemCall): void {
  const [from = '', to = ''] = call.strings;
  for (const [path, entry] of Array.from(entries)) {
    if (path !== from && !path.startsWith(`${from}/`)) continue;
    entries.delete(path);
    entries.set(to + path.slice(from.length), entry);
    entry.wasNamedTooEarly ||= !entry.isContentFlushed;
    if (path === from) Object.assign(entry, { named: call, isNameFlushed: false });
  }
}
