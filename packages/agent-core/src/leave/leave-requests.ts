import { decodeJson } from '@steppe/domain/decoding/internal';
import { LEAVE_FILES, LEAVE_REQUEST, type LeaveOutcome, type LeaveRequest } from '@steppe/domain/schema/internal';
import type { Logger, Startable } from '@steppe/runtime';
import { replaceFileSync } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { existsSync, readFileSync, rmSync, unwatchFile, watchFile } from 'node:fs';
import { join } from 'node:path';

/** How a role leaves its region. */
export interface Departure {
  leave(request: LeaveRequest, signal: AbortSignal): Promise<LeaveOutcome>;
  /** Undoes an earlier leave, in the background of each start. */
  rejoin?(signal: AbortSignal): Promise<void>;
}

const POLL_MS = 500;
const HAS_LEFT = 'it has left its region: `steppe leave` on its machine stops it, and `steppe start` brings it back';

/** Answers the requests of `steppe leave`. A request replaces the one before it, whose command was interrupted. */
export class LeaveRequests implements Startable {
  readonly name = 'leave requests';
  readonly phase = 'listen';
  readonly #directory: string | undefined;
  readonly #departure: Departure;
  readonly #logger: Logger;
  #current = new AbortController();
  #unwatch: (() => void) | undefined;

  /** @param directory - the directory of the role's state; `undefined` if it stores none */
  constructor(directory: string | undefined, deps: { readonly departure: Departure; readonly logger: Logger }) {
    this.#directory = directory;
    this.#departure = deps.departure;
    this.#logger = deps.logger;
  }

  async start(): Promise<void> {
    if (this.#directory === undefined) return;
    const request = join(this.#directory, LEAVE_FILES.request);
    const reply = join(this.#directory, LEAVE_FILES.reply);
    for (const file of [request, reply]) rmSync(file, { force: true });
    this.#run(async (signal) => this.#departure.rejoin?.(signal));
    const check = (): void => {
      if (existsSync(request)) this.#run((signal) => this.#answer(request, reply, signal));
    };
    // Watching the directory would wake the agent for each write of its state.
    watchFile(request, { interval: POLL_MS, persistent: false }, check);
    this.#unwatch = () => unwatchFile(request, check);
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#current.abort();
  }

  #run(work: (signal: AbortSignal) => Promise<void>): void {
    this.#current.abort();
    this.#current = new AbortController();
    const { signal } = this.#current;
    work(signal).catch((error: unknown) => {
      if (!signal.aborted) this.#logger.error('failed to leave or rejoin the region', { error: errorMessage(error) });
    });
  }

  async #answer(requestFile: string, replyFile: string, signal: AbortSignal): Promise<void> {
    const request = decodeJson(LEAVE_REQUEST, readFileSync(requestFile, 'utf8'), { subject: requestFile });
    const reply = (outcome: LeaveOutcome): void => {
      if (!signal.aborted) replaceFileSync(replyFile, JSON.stringify({ id: request.id, ...outcome }));
    };
    rmSync(requestFile, { force: true });
    reply({ status: 'pending' });
    if (!request.isDryRun) this.#logger.info('leaving the region, as "steppe leave" has requested');
    try {
      const outcome = await this.#departure.leave(request, signal);
      // The command stops the agent next, unless it was interrupted.
      if (outcome.status === 'left' && !request.isDryRun) this.#logger.faults?.set(this, HAS_LEFT);
      reply(outcome);
    } catch (error) {
      reply({ status: 'failed', reason: errorMessage(error) });
    }
  }
}
