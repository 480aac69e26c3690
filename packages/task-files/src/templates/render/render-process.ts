import { Deferred, type Clock } from '@steppe/runtime';
import { startProgram } from '@steppe/runtime/internal';
import type { ChildProcess } from 'node:child_process';
import type { RenderReply, RenderRequest } from './render-messages.js';

const MAX_HEAP_MB = 512;
const MAX_SECONDS = 10;
const MAX_STDERR = 8_192;

/**
 * A process that renders one template at a time. Unlike a thread, it can be killed inside a native call, and cannot
 * crash the agent when it runs out of memory.
 */
export class RenderProcess {
  /** Rejects if the process cannot start. */
  readonly ready: Promise<unknown>;
  readonly #clock: Clock;
  readonly #child: ChildProcess;
  #message = new Deferred<unknown>();
  #hasEnded = false;
  #stderr = '';

  constructor(program: string, clock: Clock) {
    this.#clock = clock;
    this.#child = startProgram(process.execPath, [`--max-old-space-size=${MAX_HEAP_MB}`, program], {
      // Electron's executable runs scripts only with this variable.
      env: { ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
    });
    this.ready = this.#waitForNextMessage();
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      if (this.#stderr.length < MAX_STDERR) this.#stderr += chunk.toString();
    });
    this.#child.on('message', (message) => this.#message.resolve(message));
    this.#child.on('error', (error) => this.#end(error));
    this.#child.on('close', (code, signal) => {
      if (/out of memory|invalid size/.test(this.#stderr)) {
        this.#message.resolve({ error: `template needs more than ${MAX_HEAP_MB} MiB of memory` });
      }
      const cause = /^\w*Error\b.*/m.exec(this.#stderr)?.[0];
      const ending = `the template renderer exited with ${signal ?? `exit code ${code}`}`;
      this.#end(new Error(cause === undefined ? ending : `${ending}: ${cause}`));
    });
  }

  /** Whether the program threw an uncaught error, as opposed to a process that was killed or could not be spawned. */
  get hasThrown(): boolean {
    return this.#child.exitCode === 1;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Rejects if the process ends for a reason other than a limit. */
  async render(request: RenderRequest): Promise<RenderReply> {
    const reply = this.#waitForNextMessage();
    let seconds = 0;
    // Ticks are counted, so that the time for which a machine was suspended does not fail a template.
    const ticker = this.#clock.setTicker(1_000, () => {
      seconds += 1;
      if (seconds < MAX_SECONDS) return;
      this.#message.resolve({ error: `template takes longer than ${MAX_SECONDS} seconds` });
      this.kill();
    });
    try {
      this.#child.send(request);
      return (await reply) as RenderReply;
    } finally {
      ticker.cancel();
    }
  }

  kill(): void {
    this.#end(new Error('the template renderer was stopped'));
  }

  async #waitForNextMessage(): Promise<unknown> {
    this.#message = new Deferred();
    const message = await this.#message.promise;
    if (message instanceof Error) throw message;
    return message;
  }

  #end(reason: Error): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#message.resolve(reason);
    // Without a pid, the process has never started.
    if (this.#child.pid !== undefined) this.#child.kill('SIGKILL');
  }
}
