import type { RunningCommand } from '@steppe/client';
import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import type { ByteSink } from '@steppe/http';
import { EventEmitter, once } from 'node:events';
import type { Readable } from 'node:stream';
import * as v from 'valibot';
import { readMessages, writeMessage } from './session-messages.js';

/** A message from the caller. */
const INPUT = lenient.object({
  stdin: lenient.object({ data: lenient.optional(v.string()), close: lenient.flag }),
  tty_size: lenient.optional(v.object({ height: v.number(), width: v.number() })),
  /** Total bytes of output that the caller has displayed. */
  shown: lenient.optional(v.number()),
});
type Input = v.InferOutput<typeof INPUT>;

/** Flow control window. Without it, buffered output would keep scrolling for minutes after an interrupt. */
const WINDOW_BYTES = 256 * 1_024;

/** Connects a command to its caller: every line in both directions is a JSON object. */
export class CommandSession {
  readonly #command: RunningCommand;
  readonly #sink: ByteSink;
  #sent = 0;
  /** WebSockets in browsers have no backpressure, so they acknowledge output. Other callers rely on TCP. */
  #shown = Number.POSITIVE_INFINITY;
  readonly #progress = new EventEmitter();

  constructor(command: RunningCommand, sink: ByteSink) {
    this.#command = command;
    this.#sink = sink;
  }

  /** Resolves when the command has ended. Kills it if the caller disconnects. */
  async run(input: AsyncIterable<Uint8Array>, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { exitCode, stderr, stdout } = this.#command;
    const onDisconnect = (): void => {
      this.#acknowledge(Number.POSITIVE_INFINITY);
      void this.#command.kill().catch(() => undefined);
    };
    signal.addEventListener('abort', onDisconnect, { once: true });
    if (signal.aborted) onDisconnect();
    // Not awaited: the caller may send nothing before the command exits.
    this.#readInput(input).catch(onDisconnect);
    await Promise.all([this.#pipeOutput('stdout', stdout), this.#pipeOutput('stderr', stderr)]);
    const code = await exitCode;
    signal.removeEventListener('abort', onDisconnect);
    await writeMessage(this.#sink, { exited: true, result: code === 0 ? {} : { exit_code: code } });
  }

  async #pipeOutput(name: 'stdout' | 'stderr', output: Readable): Promise<void> {
    for await (const chunk of output as AsyncIterable<Buffer>) {
      await writeMessage(this.#sink, { [name]: { data: chunk.toString('base64') } });
      this.#sent += chunk.length;
      while (this.#sent - this.#shown > WINDOW_BYTES) await once(this.#progress, 'shown');
    }
    await writeMessage(this.#sink, { [name]: { close: true } });
  }

  #acknowledge(shown: number): void {
    this.#shown = shown;
    this.#progress.emit('shown');
  }

  async #readInput(input: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const line of readMessages(input)) {
      await this.#handleInput(decodeJson(INPUT, line, { subject: 'the input' }));
    }
  }

  async #handleInput({ stdin, tty_size: size, shown }: Input): Promise<void> {
    if (shown !== undefined) this.#acknowledge(shown);
    if (size !== undefined) await this.#command.resize(size);
    const target = this.#command.stdin;
    if (stdin.data !== undefined && target.writable && !target.write(Buffer.from(stdin.data, 'base64'))) {
      await once(target, 'drain');
    }
    if (stdin.close) target.end();
  }
}
