import type { MachineClaim } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage, isSteppeError } from '@steppe/values';
import { hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { hostname } from 'node:os';
import { currentBoot } from '../alloc/boot.js';

interface NodeClaimDeps {
  /** Called with each refusal that proves another machine to run as this node. */
  readonly onCopy: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY_MS = { unsure: 500, copy: 5_000 };
const REMEDY =
  'If this machine is a copy, run "steppe join -new-machine ADDRESS TOKEN" on it; if it was set up by hand, stop its agent and move its data_dir aside. To use it instead of the other one, turn that off; the allocations are then replaced';

/** Stays the same when only the agent restarts, and differs for every copy of the state directory that has booted. */
export function machineId(stateDirectory: string | undefined, clock: Clock): string {
  const { dev, ino } = stateDirectory === undefined ? { dev: 0, ino: 0 } : statSync(stateDirectory);
  return hash('sha256', JSON.stringify([currentBoot(clock).id, hostname(), dev, ino])).slice(0, 16);
}

/** This machine's claim to its node, which the servers refuse while another machine has it. */
export class NodeClaim {
  readonly #machine: string;
  readonly #deps: NodeClaimDeps;
  #refusal: { readonly sinceMs: number; readonly isCopy: boolean; readonly reason: string } | undefined;

  constructor(machine: string, deps: NodeClaimDeps) {
    this.#machine = machine;
    this.#deps = deps;
  }

  /** Why the machine is held back. */
  get refusal(): string | undefined {
    return this.#refusal?.reason;
  }

  get request(): MachineClaim {
    const nowMs = this.#deps.clock.monotonic();
    const { sinceMs = nowMs, isCopy = false } = this.#refusal ?? {};
    return { id: this.#machine, waitedMs: nowMs - sinceMs, isCopy };
  }

  granted(): void {
    this.#refusal = undefined;
  }

  /** @returns milliseconds until the next attempt */
  refused(error: unknown): number {
    const { clock, logger, onCopy } = this.#deps;
    const isCopy = isSteppeError(error, 'NODE_COPIED');
    const reason = errorMessage(error) + (isCopy ? `. ${REMEDY}` : '');
    if (reason !== this.refusal) logger[isCopy ? 'error' : 'info']('the servers hold this machine back', { reason });
    this.#refusal = { sinceMs: this.#refusal?.sinceMs ?? clock.monotonic(), isCopy, reason };
    if (isCopy) onCopy();
    return RETRY_MS[isCopy ? 'copy' : 'unsure'];
  }
}
