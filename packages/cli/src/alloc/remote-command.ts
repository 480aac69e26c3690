import type { ExecStreamingInput, ExecStreamingOutput, MessageSocket } from '@steppe/api';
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

type ExecSocket = MessageSocket<ExecStreamingInput, ExecStreamingOutput>;

/** Proxies close connections that are silent. */
const HEARTBEAT_MS = 10_000;

/** Connects the standard streams to a remote command until it exits. @returns its exit code */
export async function runRemotely(
  connect: (tty: boolean) => Promise<ExecSocket>,
  { flags, io }: { readonly flags: FlagValues<typeof SESSION_FLAGS>; readonly io: CliIo },
): Promise<number> {
  const hasInput = flags.i !== false;
  const hasTerminal = flags.t ?? (hasInput && io.terminal !== undefined);
  const escape = escapeOf(flags.e);
  const socket = await connect(hasTerminal);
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
    for await (const { stdout, stderr, exited, result } of socket.messages()) {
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
function lendTerminal(socket: ExecSocket, { terminal }: CliIo): () => void {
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
  socket: ExecSocket,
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
