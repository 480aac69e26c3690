import type { Clock } from '@steppe/runtime';
import { jsonLine, jsonLines, peerTimers, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Duplex } from 'node:stream';

/** The connection is closed beyond these sizes. The largest real message holds the certificates of a server. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
const MAX_UNSENT_BYTES = 8 * 1024 * 1024;
const MAX_RUNNING_CALLS = 1_024;

/** Handles a call from the remote end. */
export type Handle = (name: string, body: unknown) => unknown;

interface Message {
  /** Absent if no reply is expected. */
  readonly id?: number;
  /** Absent in a reply. */
  readonly call?: string;
  readonly body?: unknown;
  readonly error?: string;
}

interface Waiting {
  resolve(body: unknown): void;
  reject(error: Error): void;
}

/** Rejects all calls. */
export const noCalls: Handle = (name) => {
  throw new Error(`unknown call "${name}"`);
};

/** Bidirectional RPC over one stream, as newline-delimited JSON. */
export class JsonCalls {
  /** Resolves when the connection is closed. */
  readonly closed: Promise<void>;
  readonly #stream: Duplex;
  readonly #handle: Handle;
  readonly #clock: Clock;
  readonly #waiting = new Map<number, Waiting>();
  #ids = 0;
  #running = 0;

  constructor(stream: Duplex, handle: Handle, { clock }: { readonly clock: Clock }) {
    this.#stream = stream;
    this.#handle = handle;
    this.#clock = clock;
    let unfinishedBytes = 0;
    const take = jsonLines((message) => {
      unfinishedBytes = 0;
      this.#take(message as Message).catch(() => this.close());
    });
    stream.on('data', (chunk: Buffer) => {
      try {
        unfinishedBytes += chunk.length;
        if (unfinishedBytes > MAX_MESSAGE_BYTES) throw new RangeError('the message is too long');
        take(chunk);
      } catch {
        // The remote end does not speak this protocol.
        stream.destroy();
      }
    });
    stream.on('error', () => undefined);
    // `firstLine` leaves the stream paused.
    stream.resume();
    this.closed = new Promise((resolve) => {
      stream.once('close', () => {
        for (const waiting of this.#waiting.values()) waiting.reject(new Error('the connection was closed'));
        this.#waiting.clear();
        resolve();
      });
    });
  }

  get isOpen(): boolean {
    return !this.#stream.destroyed && this.#stream.writable;
  }

  /** Whether the remote end is so far behind that optional notifications should be dropped. */
  get isCongested(): boolean {
    return this.#stream.writableLength > MAX_UNSENT_BYTES / 4;
  }

  close(): void {
    this.#stream.destroy();
  }

  /** Sends a notification, which gets no reply. */
  notify(call: string, body?: unknown): void {
    this.#send({ call, body });
  }

  /** @throws an `Error` if the remote handler throws, the timeout expires or the connection closes */
  call<T = void>(
    call: string,
    body?: unknown,
    { timeoutMs = 5_000 }: { readonly timeoutMs?: number } = {},
  ): Promise<T> {
    if (!this.isOpen) return Promise.reject(new Error('the connection was closed'));
    this.#ids += 1;
    const id = this.#ids;
    const reason = (): Error => new Error(`no response within ${Math.round(timeoutMs)} ms`);
    const send = (): Promise<T> =>
      new Promise((resolve, reject) => {
        this.#waiting.set(id, { resolve, reject });
        this.#send({ id, call, body });
      });
    return raceDeadline({ clock: peerTimers(this.#clock), timeoutMs, reason }, send).finally(() =>
      this.#waiting.delete(id),
    );
  }

  async #take({ id, call, body, error }: Message): Promise<void> {
    if (call === undefined) {
      const waiting = this.#waiting.get(id ?? 0);
      if (error === undefined) waiting?.resolve(body);
      else waiting?.reject(new Error(error));
      return;
    }
    let reply: Message;
    if (id !== undefined) this.#running += 1;
    try {
      if (id !== undefined && this.#running > MAX_RUNNING_CALLS) throw new Error('too many calls are running');
      reply = { body: await this.#handle(call, body) };
    } catch (thrown) {
      reply = { error: errorMessage(thrown) };
    }
    if (id === undefined) return;
    this.#running -= 1;
    this.#send({ id, ...reply });
  }

  #send(message: Message): void {
    if (this.#stream.writableLength > MAX_UNSENT_BYTES) this.close();
    if (this.isOpen) this.#stream.write(jsonLine(message));
  }
}
