import { captureProgram } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { inspect } from 'node:util';

const CHECK_TIMEOUT_MS = 10_000;
/** Node.js prints the file and line of a syntax error, the source of that line, and carets below the error. */
const EXCERPT = /^(?:file:\/\/)?(.+):(\d+)\n.*\n(\s*)\^?/;
// super-linear: the stack comes from loading an extension, whose code the agent trusts.
const FRAME = /^ +at (?:async )?(?:.* \()?(.+:\d+:\d+)\)?$/gm;
/** The directory of the loader: in the stock programs, that of the whole bundle. */
const OWN = import.meta.url.replace(/^file:\/\/|(?<=\/)(loading\/)?[^/]*$/g, '');

/** The message of what an extension has thrown, and the position in its code. */
export function describeLoadError(error: unknown): string {
  if (typeof error === 'string') return error;
  const { message, stack, cause } = (error ?? {}) as Partial<Error>;
  if (typeof message !== 'string') return `threw ${inspect(error, { depth: 0 })}`;
  const place = Array.from(String(stack).matchAll(FRAME), ([, frame = '']) => frame.replace('file://', '')).find(
    (frame) => !frame.startsWith('node:') && !frame.startsWith(OWN),
  );
  // Errors such as "fetch failed" say nothing without their cause.
  const reason = cause === undefined || message.includes(errorMessage(cause)) ? '' : `: ${errorMessage(cause)}`;
  // A failed `require` lists all modules that led to it.
  return `${message.replace(/\nRequire stack:[^]*/, '')}${reason}${place === undefined ? '' : ` (at ${place})`}`;
}

/** @returns `undefined` unless the error comes from compiling or linking a module */
export async function describeSyntaxError(error: unknown, file: string): Promise<string | undefined> {
  const { name, message, stack } = (error ?? {}) as Partial<Error>;
  if (name !== 'SyntaxError' || typeof stack !== 'string') return undefined;
  // A SyntaxError of running code, such as `JSON.parse`, has a frame outside of Node.js.
  if (stack.startsWith(name) && describeLoadError(error) !== message) return undefined;
  // The error of an ES module has no position, but `node --check` prints it.
  const [, source, line, indent = ''] = EXCERPT.exec(stack.startsWith(name) ? await checkSyntax(file) : stack) ?? [];
  const place = source === undefined ? 'in a module that it imports' : `at ${source}:${line}:${indent.length + 1}`;
  return `${message} (${place})`;
}

const checkSyntax = (file: string): Promise<string> =>
  captureProgram(process.execPath, ['--check', file], { env: {}, timeoutMs: CHECK_TIMEOUT_MS }).then(
    ({ stderr }) => stderr,
    () => '',
  );
