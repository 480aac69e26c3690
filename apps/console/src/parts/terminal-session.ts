import type { ExecStreamingInput } from '@steppe/api';
import type { Terminal } from '@xterm/xterm';
import { client } from '../data/client.js';

/** Proxies close idle connections. */
const HEARTBEAT_MS = 10_000;
/** Agents limit the size of messages, which a long pasted text exceeds. */
const MAX_PIECE = 64 * 1_024;

/** A command with its arguments, or an action of the job, to execute in a task. */
export type Program = {
  /** Id of the allocation. */
  readonly id: string;
  readonly task: string;
} & ({ readonly command: readonly string[] } | { readonly job: string; readonly action: string });

/** Starts a program. @returns the connection with its input and output */
function start({ id, task, ...what }: Program, signal: AbortSignal) {
  if ('command' in what) {
    const asked = { id, task, command: JSON.stringify(what.command), tty: true };
    return client.socket('/v1/client/allocation/{id}/exec', asked, { signal });
  }
  const asked = { id: what.job, allocID: id, task, action: what.action, tty: true };
  return client.socket('/v1/job/{id}/action', asked, { signal });
}

/**
 * Runs a program in a terminal until it ends or the signal aborts.
 * @returns its exit code
 */
export async function runInTerminal(terminal: Terminal, program: Program, signal: AbortSignal): Promise<number> {
  const socket = await start(program, signal);
  const send = (message: ExecStreamingInput): void => void socket.send(message);
  const type = (bytes: Uint8Array): void => {
    for (let from = 0; from < bytes.length; from += MAX_PIECE) {
      send({ stdin: { data: btoa(binaryOf(bytes.subarray(from, from + MAX_PIECE))) } });
    }
  };
  const tellSize = (): void => send({ tty_size: { height: terminal.rows, width: terminal.cols } });
  const listeners = [
    terminal.onResize(tellSize),
    terminal.onData((text) => type(new TextEncoder().encode(text))),
    terminal.onBinary((text) => type(bytesOf(text))),
  ];
  const heartbeat = setInterval(() => send({}), HEARTBEAT_MS);
  let isTerminal = false;
  const end = (): void => {
    isTerminal = true;
    clearInterval(heartbeat);
    for (const listener of listeners) listener.dispose();
  };
  signal.addEventListener('abort', end);
  let shown = 0;
  // Flow control: the agent stays only a little ahead, so that a command with endless output can be interrupted.
  const show = (output: Uint8Array): void =>
    terminal.write(output, () => {
      shown += output.length;
      if (!isTerminal) send({ shown });
    });
  tellSize();
  send({ shown });
  try {
    for await (const { stdout, exited, result } of socket.messages()) {
      if (stdout?.data !== undefined) show(bytesOf(atob(stdout.data)));
      if (exited === true) return result?.exit_code ?? 0;
    }
    throw new Error('The connection closed before the command exited.');
  } finally {
    end();
    socket.close();
  }
}

const binaryOf = (bytes: Uint8Array): string => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
const bytesOf = (binary: string): Uint8Array => Uint8Array.from(binary, (character) => character.charCodeAt(0));
