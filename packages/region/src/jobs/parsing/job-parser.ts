import type { Clock, Phase, Startable } from '@steppe/runtime';
import { FairSemaphore } from '@steppe/runtime/internal';
import { parseJobSource } from './parse-job-source.js';
import type { ParseAnswer, ParserThreadPort, ParseRequest } from './parser-messages.js';
import { ParserThread } from './parser-thread.js';

export interface JobParserDeps {
  /** Starts a thread; `undefined` if threads are not available, so that files are parsed in the calling thread. */
  readonly spawn: (() => ParserThreadPort) | undefined;
  readonly clock: Clock;
}

const LIMIT_MS = 2_000;

/**
 * Parses job files sent to a server. A file can be crafted to parse slowly, so parsing runs in a worker thread: one
 * file at a time, for two seconds at most. The first file starts the thread; a timeout terminates it.
 */
export class JobParser implements Startable {
  readonly name = 'job-parser';
  readonly phase: Phase = 'listen';
  readonly #deps: JobParserDeps;
  #thread: ParserThread | undefined;
  readonly #turns = new FairSemaphore([1]);

  constructor(deps: JobParserDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    await this.#thread?.end('the agent is stopping');
  }

  /**
   * @param caller - callers are served round-robin, so that one cannot starve the others
   * @throws JOB_PARSE_FAILED for a file that takes too much time or memory
   */
  async parse(request: ParseRequest, caller = '', signal?: AbortSignal): Promise<ParseAnswer> {
    const { spawn } = this.#deps;
    if (spawn === undefined) return parseJobSource(request);
    return this.#turns.run([caller], () => this.#parseInThread(request, spawn), signal);
  }

  async #parseInThread(request: ParseRequest, spawn: () => ParserThreadPort): Promise<ParseAnswer> {
    if (this.#thread === undefined || this.#thread.hasEnded) this.#thread = new ParserThread(spawn());
    const thread = this.#thread;
    await thread.ready();
    const timer = this.#deps.clock.setTimer(LIMIT_MS, () => {
      void thread.end(`timed out after ${LIMIT_MS / 1_000} seconds`);
    });
    try {
      return await thread.parse(request);
    } finally {
      timer.cancel();
    }
  }
}
