import type { ExecStreamingInput, ExecStreamingOutput, MessageSocket } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { EscapeFilter } from './escape-filter.js';

/** Flags of commands that run a command in a task. */
export const SESSION_FLAGS = {
  i: { kind: 'bool', usage: 'pass standard input to the command; default true' },
  t: { kind: 'bool', usage: 'allocate a pseudo-terminal; default true if standard input and output are a terminal' },
  e: {
    kind: 'string',
    value: 'character',
    usage:
      'escape character: at the start of a line and followed by a dot, it closes a terminal session; default ~, "none" disables it',
  },
} as const satisfies FlagTable;

type ExecSocket = MessageSocket<ExecStreamingInput, ExecStreamingOutput>;

/** Proxies close idle connections. */
export const HEARTBEAT_MS = 10_000;

/** Connects the standard streams to a remote command until it exits. @returns its exit code */
export async function runRemotely(
  connect: (tty: boolean) => Promise<ExecSocket>,
  { flags, io }: { readonly flags: FlagValues<typeof SESSION_FLAGS>; readonly io: CliIo },
): Promise<number> {
  const hasInput = flags.i !== false;
  const hasTerminal = flags.t ?? (hasInput && io.terminal !== undefined);
  const escape = escapeOf(flags.e);
  const socket = await connect(hasTerminal);
  let isDisconnecting = false;
  const disconnect = (): void => {
    isDisconnecting = true;
    socket.close();
  };
  const heartbeat = setInterval(() => void socket.send({}), HEARTBEAT_MS);
  const release = hasTerminal ? attachTerminal(socket, io) : () => undefined;
  try {
    // The program may end before its input does.
    passInput(socket, hasInput ? io.input() : [], {
      filter: new EscapeFilter(hasTerminal ? escape : ''),
      disconnect,
    }).catch(disconnect);
    for await (const { stdout, stderr, exited, result } of socket.messages()) {
      if (stdout?.data !== undefined) io.writeOut(Buffer.from(stdout.data, 'base64'));
      if (stderr?.data !== undefined) io.writeError(Buffer.from(stderr.data, 'base64'));
      await io.written();
      if (exited === true) return result?.exit_code ?? 0;
    }
    throw new Error('the connection closed before the command exited');
  } catch (error) {
    if (!isDisconnecting) throw error;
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

/** Puts the user's terminal into raw mode and forwards its size. @returns a function that restores it */
function attachTerminal(socket: ExecSocket, { terminal }: CliIo): () => void {
  if (terminal === undefined) return () => undefined;
  const sendSize = (): void => void socket.send({ tty_size: terminal.size() });
  const stopFollowing = terminal.onResize(sendSize);
  sendSize();
  terminal.setRaw(true);
  return () => {
    stopFollowing();
    terminal.setRaw(false);
  };
}

async function passInput(
  socket: ExecSocket,
  input: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { filter, disconnect }: { readonly filter: EscapeFilter; readonly disconnect: () => void },
): Promise<void> {
  for await (const chunk of input) {
    const { data, isDisconnecting } = filter.push(chunk);
    if (data.length > 0) await socket.send({ stdin: { data: data.toString('base64') } });
    if (isDisconnecting) return disconnect();
  }
  await socket.send({ stdin: { close: true } });
}
