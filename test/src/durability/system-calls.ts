/** The calls that change or flush files, and those that can make a promise: a reply, a message, the start of a program. */
const TRACED = [
  ['openat', '?mkdir', 'mkdirat', '?rename', '?renameat', 'renameat2', '?link', 'linkat'],
  ['write', 'writev', 'pwrite64', 'pwritev', 'fsync', 'fdatasync', 'execve'],
].flat();

/** A system call that has succeeded. */
export interface SystemCall {
  readonly name: string;
  /** The descriptor that it takes as its first argument, or that `openat` returns. */
  readonly descriptor: number | undefined;
  /** What that descriptor refers to: a path, or for example `TCP:[127.0.0.1:4646->127.0.0.1:50000]`. */
  readonly target: string;
  /** Its strings, with strace's escapes. */
  readonly strings: readonly string[];
  /** All its arguments, as strace prints them. */
  readonly text: string;
  /** The lines of the trace at which it began and returned. Calls of other threads can come in between. */
  readonly start: number;
  readonly end: number;
}

/** The strings are long enough for a page of LMDB. strace could not see what libuv submits to io_uring. */
const OPTIONS = `-D -f --seccomp-bpf -qq -yy -s 4096 -E UV_USE_IO_URING=0 -e trace=${TRACED.join()}`.split(' ');
/** On a fast disk, a flush for which nobody waits would often still end before the reply. */
const SLOW_DISK = '--inject=fsync,fdatasync:delay_enter=30ms';

/** The command that runs a program, and traces it and its descendants into a file. The program keeps the process ID. */
export const straceCommand = (file: string): readonly string[] => ['strace', ...OPTIONS, SLOW_DISK, '-o', file];

const UNFINISHED = ' <unfinished ...>';
const LINE = /^(\d+) +(?:<\.\.\. \w+ resumed>(.*)|(\w+\(.*))$/;
const SUCCESS = /^(\w+)\((.*)\) += (\d+(?:<.*>)?)(?: \(DELAYED\))?$/;
const DESCRIPTOR = /^(\d+)<(.*?)>(?:, |$)/;
const STRING = /"((?:[^"\\]|\\.)*)"/g;

/** Reads a trace of {@link straceCommand}. @returns the calls that have succeeded, in the order in which they began */
export function parseTrace(trace: string): readonly SystemCall[] {
  const calls: SystemCall[] = [];
  const pending = new Map<string, { readonly head: string; readonly start: number }>();
  // The last line is empty, or still being written.
  for (const [end, line] of trace.split('\n').slice(0, -1).entries()) {
    const [, thread = '', tail, begun = ''] = LINE.exec(line) ?? [];
    if (begun.endsWith(UNFINISHED)) {
      pending.set(thread, { head: begun.slice(0, -UNFINISHED.length), start: end });
      continue;
    }
    const { head, start } = (tail === undefined ? undefined : pending.get(thread)) ?? { head: begun, start: end };
    const [, name, text = '', result = ''] = SUCCESS.exec(head + (tail ?? '')) ?? [];
    if (name === undefined) continue;
    const [, number, target = ''] = DESCRIPTOR.exec(name === 'openat' ? result : text) ?? [];
    const descriptor = number === undefined ? undefined : Number(number);
    const strings = Array.from(text.matchAll(STRING), ([, string = '']) => string);
    calls.push({ name, descriptor, target, strings, text, start, end });
  }
  return calls.toSorted((a, b) => a.start - b.start);
}

export const isWrite = ({ name }: SystemCall): boolean => name.includes('write');
export const isSync = ({ name }: SystemCall): boolean => name.endsWith('sync');
