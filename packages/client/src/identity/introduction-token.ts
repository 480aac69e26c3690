import type { Clock, Logger, Timer } from '@steppe/runtime';
import { decodeAsciiText, errorMessage, type Secret } from '@steppe/values';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';

export interface IntroductionTokenOptions {
  /** From the configuration. The file counts only if this is empty. */
  readonly introToken?: Secret;
  readonly stateFolder?: string;
}

const FILE = 'intro_token.jwt';
/** More than any token has. */
const MAX_BYTES = 16_384;
const POLL_MS = 1_000;

/** Finds the token with which this node introduces itself to servers that do not know it. */
export class IntroductionToken {
  readonly #configured: string;
  readonly #file: string | undefined;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  #latest: string | undefined;
  #problem = '';

  constructor(
    { introToken, stateFolder }: IntroductionTokenOptions,
    deps: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#configured = introToken?.reveal().trim() ?? '';
    this.#file = this.#configured === '' && stateFolder !== undefined ? join(stateFolder, FILE) : undefined;
    this.#deps = deps;
  }

  /** How an operator gives this agent a new token. */
  get remedy(): string {
    return this.#file === undefined
      ? 'restart the agent with it in NOMAD_CLIENT_INTRO_TOKEN'
      : `write it to ${this.#file}; no restart is needed`;
  }

  /** Reads the file anew. Never throws. @returns `undefined` if there is no token */
  read(): string | undefined {
    this.#latest = this.#readCurrent();
    return this.#latest;
  }

  /** Reports when the file differs from what was last read, until the timer is cancelled. */
  watch(onChange: () => void): Timer | undefined {
    if (this.#file === undefined) return undefined;
    return this.#deps.clock.setTicker(POLL_MS, () => {
      if (this.#readCurrent() !== this.#latest) onChange();
    });
  }

  #readCurrent(): string | undefined {
    const file = this.#file;
    if (file === undefined) return this.#configured || undefined;
    try {
      return decodeAsciiText(readStart(file)).trim() || undefined;
    } catch (error) {
      const problem = (error as NodeJS.ErrnoException).code === 'ENOENT' ? '' : errorMessage(error);
      if (![this.#problem, ''].includes(problem)) {
        this.#deps.logger.warn('failed to read introduction token', { file, error: problem });
      }
      this.#problem = problem;
      return undefined;
    }
  }
}

/** Synchronous, so that a registration never waits for a busy thread pool. */
function readStart(file: string): Buffer {
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const bytes = Buffer.alloc(MAX_BYTES);
    return bytes.subarray(0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}
