import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import type { ByteSink } from '@steppe/http';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { finished } from 'node:stream/promises';
import * as v from 'valibot';
import { readMessages, writeMessage } from './session-messages.js';

const INPUT = lenient.object({ data: lenient.optional(v.string()), close: lenient.flag });

interface Caller {
  readonly input: AsyncIterable<Uint8Array>;
  readonly sink: ByteSink;
  readonly signal: AbortSignal;
}

/** Copies between a task's socket and the caller, until both have closed their side or one fails. */
export async function runPortSession(socket: Socket, { input, sink, signal }: Caller): Promise<void> {
  try {
    // Not awaited: the caller may stay silent after the socket has failed.
    copyInput(input, socket).catch((error: unknown) => socket.destroy(new Error(errorMessage(error))));
    await abortable(Promise.all([copyOutput(socket, sink), finished(socket)]), signal);
  } catch (error) {
    void writeMessage(sink, { error: errorMessage(error) });
    // After a plain close, the task would take a truncated upload for complete.
    if (socket.writable) socket.resetAndDestroy();
    else socket.destroy();
  }
}

async function copyOutput(socket: Socket, sink: ByteSink): Promise<void> {
  await writeMessage(sink, { connected: true });
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    await writeMessage(sink, { data: chunk.toString('base64') });
  }
  await writeMessage(sink, { close: true });
}

async function copyInput(input: AsyncIterable<Uint8Array>, socket: Socket): Promise<void> {
  for await (const line of readMessages(input)) {
    const { data, close } = decodeJson(INPUT, line, { subject: 'the input' });
    if (data !== undefined && socket.writable && !socket.write(data, 'base64')) await once(socket, 'drain');
    if (close) socket.end();
  }
}
