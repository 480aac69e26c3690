import type { RunningCommand } from '@steppe/client';
import type { ByteSink } from '@steppe/http';
import { EventEmitter, once } from 'node:events';
import type { Readable } from 'node:stream';

/** A message from the caller. */
interface Input {
  readonly stdin?: { readonly data?: string; readonly close?: boolean } | null;
  readonly tty_size?: { readonly height?: number; readonly width?: number } | null;
  /** Bytes of output that the caller has shown since the start. */
  readonly shown?: number;
}

/** How much more output than it has shown a caller gets, bytes. Otherwise, an interrupted command would go on for minutes. */
const MAX_AHEAD = 256 * 1_024;

/** Connects a command to its caller: every line in both directions is a JSON object. */
export class CommandSession {
  readonly #command: RunningCommand;
  readonly #sink: ByteSink;
  #sent = 0;
  /** Browsers cannot slow an agent down, so they tell how far they are. Other callers just read slowly. */
  #shown = Number.POSITIVE_INFINITY;
  readonly #progress = new EventEmitter();

  constructor(command: RunningCommand, sink: ByteSink) {
    this.#command = command;
    this.#sink = sink;
  }

  /** Resolves when the command has ended. Kills it if the caller leaves. */
  async run(input: AsyncIterable<Uint8Array>, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { exitCode, stderr, stdout } = this.#command;
    const leave = (): void => {
      this.#follow(Number.POSITIVE_INFINITY);
      void this.#command.kill().catch(() => undefined);
    };
    signal.addEventListener('abort', leave, { once: true });
    if (signal.aborted) leave();
    // The caller may stay silent until the command has ended.
    this.#take(input).catch(leave);
    await Promise.all([this.#pass('stdout', stdout), this.#pass('stderr', stderr)]);
    const code = await exitCode;
    signal.removeEventListener('abort', leave);
    await this.#write({ exited: true, result: code === 0 ? {} : { exit_code: code } });
  }

  async #pass(name: 'stdout' | 'stderr', output: Readable): Promise<void> {
    for await (const chunk of output as AsyncIterable<Buffer>) {
      await this.#write({ [name]: { data: chunk.toString('base64') } });
      this.#sent += chunk.length;
      while (this.#sent - this.#shown > MAX_AHEAD) await once(this.#progress, 'shown');
    }
    await this.#write({ [name]: { close: true } });
  }

  #follow(shown: number): void {
    this.#shown = shown;
    this.#progress.emit('shown');
  }

  /** Resolves when the caller can take more. */
  async #write(message: object): Promise<void> {
    const isReady = this.#sink.write(Buffer.from(`${JSON.stringify(message)}\n`));
    if (!isReady) await new Promise<void>((resolve) => this.#sink.onDrain(resolve));
  }

  async #take(input: AsyncIterable<Uint8Array>): Promise<void> {
    let rest = '';
    for await (const chunk of input) {
      const lines = (rest + Buffer.from(chunk).toString('utf8')).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line !== '') await this.#obey(JSON.parse(line) as Input);
    }
  }

  async #obey({ stdin, tty_size: size, shown }: Input): Promise<void> {
    if (shown !== undefined) this.#follow(shown);
    if (size?.height !== undefined && size.width !== undefined) {
      await this.#command.resize({ height: size.height, width: size.width });
    }
    const target = this.#command.stdin;
    if (stdin?.data !== undefined && target.writable && !target.write(Buffer.from(stdin.data, 'base64'))) {
      await once(target, 'drain');
    }
    if (stdin?.close === true) target.end();
  }
}
