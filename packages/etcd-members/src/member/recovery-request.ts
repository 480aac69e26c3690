import { decodeJson } from '@steppe/domain/decoding/internal';
import { replaceFileSync } from '@steppe/runtime/internal';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';

const REQUEST = 'recover';
const ANSWER = 'recovered';
/** A request expires if no agent accepts it within this time, in milliseconds. */
const VALID_MS = 10_000;

/** Result of a recovery. */
export interface RecoveryAnswer {
  /** Why the recovery was refused; absent on success. */
  readonly refusal?: string;
}

const RECOVERY_ANSWER: v.GenericSchema<RecoveryAnswer> = v.object({ refusal: v.exactOptional(v.string()) });

/**
 * A request to recover from a loss of quorum with this server's data. It is a file because tokens cannot be checked
 * without a quorum, and access to the data directory is sufficient authorization.
 */
export class RecoveryRequest {
  readonly #request: string;
  readonly #answer: string;

  /** @param directory - the member's directory */
  constructor(directory: string) {
    this.#request = join(directory, REQUEST);
    this.#answer = join(directory, ANSWER);
  }

  /** Called by the CLI. */
  make(): void {
    rmSync(this.#answer, { force: true });
    writeFileSync(this.#request, '', { mode: 0o600 });
  }

  /** Whether the agent has not accepted it yet. */
  get isPending(): boolean {
    return existsSync(this.#request);
  }

  /** Called by the CLI if no agent accepts the request. */
  withdraw(): void {
    rmSync(this.#request, { force: true });
  }

  /** `undefined` until the agent has answered. */
  get answer(): RecoveryAnswer | undefined {
    return existsSync(this.#answer)
      ? decodeJson(RECOVERY_ANSWER, readFileSync(this.#answer, 'utf8'), { subject: this.#answer })
      : undefined;
  }

  /** Called by the agent. @param nowMs - Unix milliseconds @returns whether there is a request that is still valid */
  accept(nowMs: number): boolean {
    if (!this.isPending) return false;
    const isValid = nowMs - statSync(this.#request).mtimeMs < VALID_MS;
    this.withdraw();
    return isValid;
  }

  /** Called by the agent after it has accepted a request. */
  reply(answer: RecoveryAnswer): void {
    replaceFileSync(this.#answer, JSON.stringify(answer));
  }
}
