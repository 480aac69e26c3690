import type { Clock } from '@steppe/runtime';
import { jsonLine, jsonLines, sleep } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Duplex } from 'node:stream';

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

  constructor(stream: Duplex, handle: Handle, { clock }: { readonly clock: Clock }) {
    this.#stream = stream;
    this.#handle = handle;
    this.#clock = clock;
    const take = jsonLines((message) => void this.#take(message as Message));
    stream.on('data', (chunk: Buffer) => {
      try {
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

  close(): void {
    this.#stream.destroy();
  }

  /** Sends a notification, which gets no reply. */
  notify(call: string, body?: unknown): void {
    if (this.isOpen) this.#stream.write(jsonLine({ call, body }));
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
    const over = new AbortController();
    const reply = new Promise<T>((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      sleep(this.#clock, timeoutMs, { signal: over.signal }).then(
        () => reject(new Error(`no response within ${Math.round(timeoutMs)} ms`)),
        () => undefined,
      );
      this.#stream.write(jsonLine({ id, call, body }));
    });
    return reply.finally(() => {
      this.#waiting.delete(id);
      over.abort();
    });
  }

  async #take({ id, call, body, error }: Message): Promise<void> {
    if (call === undefined) {
      const waiting = this.#waiting.get(id ?? 0);
      if (error === undefined) waiting?.resolve(body);
      else waiting?.reject(new Error(error));
      return;
    }
    let reply: Message;
    try {
      reply = { body: await this.#handle(call, body) };
    } catch (thrown) {
      reply = { error: errorMessage(thrown) };
    }
    if (id !== undefined && this.isOpen) this.#stream.write(jsonLine({ id, ...reply }));
  }
}
