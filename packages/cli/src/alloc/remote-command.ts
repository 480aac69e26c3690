import type { ApiClient, MessageSocket, RequestParameters } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/config';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { EscapeFilter } from './escape-filter.js';

/** Flags of commands that run programs beside tasks. */
export const SESSION_FLAGS = {
  i: { kind: 'bool', usage: 'pass standard input on; default true' },
  t: { kind: 'bool', usage: 'give the program a terminal; default: if input and output are one' },
  e: {
    kind: 'string',
    value: 'character',
    usage: 'at the beginning of a line and before a dot, it ends a session with a terminal; default ~, or "none"',
  },
} as const satisfies FlagTable;

interface Frame {
  readonly stdout?: { readonly data?: string };
  readonly stderr?: { readonly data?: string };
  readonly exited?: boolean;
  readonly result?: { readonly exit_code?: number };
}

/** Proxies close connections that are silent. */
const HEARTBEAT_MS = 10_000;

/** Runs a program at a path of the API that takes WebSockets. @returns its exit code */
export async function runRemotely(
  client: ApiClient,
  { path, query }: { readonly path: string; readonly query: RequestParameters },
  { flags, io }: { readonly flags: FlagValues<typeof SESSION_FLAGS>; readonly io: CliIo },
): Promise<number> {
  const hasInput = flags.i !== false;
  const hasTerminal = flags.t ?? (hasInput && io.terminal !== undefined);
  const escape = escapeOf(flags.e);
  const socket = await client.socket(path, { ...query, tty: `${hasTerminal}` });
  let isLeaving = false;
  const leave = (): void => {
    isLeaving = true;
    socket.close();
  };
  const heartbeat = setInterval(() => void socket.send({}), HEARTBEAT_MS);
  const release = hasTerminal ? lendTerminal(socket, io) : () => undefined;
  try {
    // The program may end before its input does.
    passInput(socket, hasInput ? io.input() : [], { filter: new EscapeFilter(hasTerminal ? escape : ''), leave }).catch(
      leave,
    );
    for await (const message of socket.messages()) {
      const { stdout, stderr, exited, result } = message as Frame;
      if (stdout?.data !== undefined) io.writeOut(Buffer.from(stdout.data, 'base64'));
      if (stderr?.data !== undefined) io.writeError(Buffer.from(stderr.data, 'base64'));
      await io.written();
      if (exited === true) return result?.exit_code ?? 0;
    }
    throw new Error('the connection ended before the command');
  } catch (error) {
    if (!isLeaving) throw error;
    io.writeError('\r\nConnection closed\r\n');
    return 1;
  } finally {
    release();
    clearInterval(heartbeat);
    socket.close();
  }
}

/** @throws UsageError */
function escapeOf(flag = '~'): string {
  if (flag === 'none' || flag === '') return '';
  if (/^[!-~]$/.test(flag)) return flag;
  throw new UsageError(`-e must be a single character or "none", got '${flag}'`);
}

/** Connects the user's terminal to that of the program. @returns a function that gives it back */
function lendTerminal(socket: MessageSocket, { terminal }: CliIo): () => void {
  if (terminal === undefined) return () => undefined;
  const tellSize = (): void => void socket.send({ tty_size: terminal.size() });
  const stopFollowing = terminal.onResize(tellSize);
  tellSize();
  terminal.setRaw(true);
  return () => {
    stopFollowing();
    terminal.setRaw(false);
  };
}

async function passInput(
  socket: MessageSocket,
  input: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { filter, leave }: { readonly filter: EscapeFilter; readonly leave: () => void },
): Promise<void> {
  for await (const chunk of input) {
    const { data, isLeaving } = filter.push(chunk);
    if (data.length > 0) await socket.send({ stdin: { data: data.toString('base64') } });
    if (isLeaving) return leave();
  }
  await socket.send({ stdin: { close: true } });
}
