import type { Clock, Logger, Timer } from '@steppe/runtime';
import { startProgram } from '@steppe/runtime/internal';
import type { ChildProcess } from 'node:child_process';
import cluster from 'node:cluster';
import type { Server } from 'node:net';

export interface PortCopiesDeps {
  /** Returns a server that is not listening yet, and treats its connections like those of the original. */
  readonly createServer: () => Server;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A backlog is assumed once each of this many turns in a row has accepted a connection, for at least this long. */
const BACKLOG = { turns: 8, ms: 100 };
/** With the original, the port then accepts 32 connections in each turn. */
const COPIES = 31;
/** The copies are closed this long after the last backlog, because each adds a system call to every new connection. */
const KEEP_MS = 60_000;
/** The program of the child process. Node.js has no `dup`, but a descriptor that another process sends is a new one. */
const ECHO = `process.on('message', (count, handle) => {
  for (let left = count; left > 0; left -= 1) process.send(left, handle);
  process.disconnect();
})`;

/**
 * Listens on copies of a port's descriptor while connections wait. Node.js accepts only one connection for each
 * descriptor and turn of the event loop, so under load, a health probe would wait behind all other callers.
 */
export class PortCopies {
  readonly #original: Server;
  readonly #deps: PortCopiesDeps;
  #copies: Server[] = [];
  #copier: ChildProcess | undefined;
  /** Resolves when the copier no longer holds the port, and its last copy has arrived. */
  #copied: Promise<unknown> | undefined;
  /** The timer is set even if copying fails, so that the attempt is not repeated during the same flood. */
  #expiry: Timer | undefined;
  #streak: { readonly sinceMs: number; turns: number; hasAccepted: boolean } | undefined;

  constructor(original: Server, deps: PortCopiesDeps) {
    this.#original = original;
    this.#deps = deps;
  }

  noteAccepted(): void {
    if (this.#streak === undefined) setImmediate(this.#endTurn);
    (this.#streak ??= { sinceMs: this.#deps.clock.monotonic(), turns: 0, hasAccepted: true }).hasAccepted = true;
  }

  /** Closes the copies. Their connections stay open. */
  async close(): Promise<void> {
    this.#expiry?.cancel();
    this.#copier?.kill('SIGKILL');
    for (const copy of this.#copies) copy.close();
    [this.#expiry, this.#copier, this.#copies] = [undefined, undefined, []];
    await this.#copied;
  }

  readonly #endTurn = (): void => {
    const { clock } = this.#deps;
    const streak = this.#streak;
    if (streak?.hasAccepted !== true || !this.#original.listening) {
      this.#streak = undefined;
      return;
    }
    streak.hasAccepted = false;
    streak.turns += 1;
    setImmediate(this.#endTurn);
    if (streak.turns < BACKLOG.turns || clock.monotonic() - streak.sinceMs < BACKLOG.ms) return;
    if (this.#expiry === undefined) this.#copy();
    this.#expiry?.cancel();
    this.#expiry = clock.setTimer(KEEP_MS, () => void this.close());
  };

  #copy(): void {
    const { createServer, logger } = this.#deps;
    // The child gets the raw handle, because it would accept connections if it got the server. If Node.js lacks this
    // private field, no copies are made.
    const { _handle: handle } = this.#original as { readonly _handle?: Server };
    if (handle === undefined || cluster.isWorker || process.platform === 'win32') return;
    const warn = (error: unknown): void => logger.warn('failed to accept waiting connections faster', { error });
    try {
      const copier: ChildProcess = startProgram(process.execPath, ['-e', ECHO], {
        argv0: 'steppe-port-copier',
        env: {},
        cwd: '/',
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      });
      this.#copier = copier.on('error', warn).on('message', (_, received) => {
        // If this process has no free descriptor, the message arrives without one.
        if (received === undefined) return;
        const copy = createServer().on('error', warn).listen(received);
        if (this.#copier === copier) this.#copies.push(copy);
        else copy.close();
      });
      this.#copied = new Promise((resolve) => copier.once('close', resolve).once('error', resolve));
      copier.send(COPIES, handle);
    } catch (error) {
      warn(error);
    }
  }
}
