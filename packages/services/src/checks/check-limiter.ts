import type { AllocHookContext } from '@steppe/client';
import type { ServiceCheck } from '@steppe/domain/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { FairSemaphore } from '@steppe/runtime/internal';
import { setImmediate as nextTurn } from 'node:timers/promises';

/** Slots of one job on a node. A run keeps its slot for at least `SLOT_MS`, so these also limit the rate. */
const NETWORK_SLOTS = 256;
const SCRIPT_SLOTS = 32;
const SLOT_MS = 1_000;

interface CheckRun {
  readonly allocation: Pick<AllocHookContext, 'id' | 'current'>;
  readonly check: Pick<ServiceCheck, 'type'>;
  readonly signal: AbortSignal;
}

/**
 * Keeps the checks of one job from exhausting the time, sockets and processes of the agent. Excess checks are delayed.
 */
export class CheckLimiter {
  readonly #clock: Clock;
  readonly #network = new FairSemaphore([Number.POSITIVE_INFINITY, NETWORK_SLOTS]);
  readonly #scripts = new FairSemaphore([Number.POSITIVE_INFINITY, SCRIPT_SLOTS]);
  /** Starting a process blocks the event loop, so only one script starts per iteration. */
  readonly #scriptStarts = new FairSemaphore([1]);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs a check once a slot is free. Rejects with the signal's reason if it aborts before that. */
  run<T>({ allocation, check, signal }: CheckRun, work: () => Promise<T>): Promise<T> {
    const { namespace, id, parentId } = allocation.current().job;
    const path = [`${namespace}/${parentId || id}`, allocation.id];
    const isScript = check.type === 'script';
    return new Promise((resolve, reject) => {
      const hold = async (): Promise<void> => {
        const minimum = sleep(this.#clock, SLOT_MS, { signal }).catch(() => undefined);
        if (isScript) await this.#scriptStarts.run(path, () => nextTurn(), signal);
        signal.throwIfAborted();
        resolve(await work());
        await minimum;
      };
      (isScript ? this.#scripts : this.#network).run(path, hold, signal).catch(reject);
    });
  }
}
