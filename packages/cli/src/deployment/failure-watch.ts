import type { AllocationListStub, ApiClient, Deployment } from '@steppe/api';
import { withSignals } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { setTimeout as wait } from 'node:timers/promises';
import { buildFailureTexts } from '../alloc/causes/failure-text.js';
import { failuresOf, type Failure } from '../alloc/causes/failure.js';
import { fetchDeploymentFailures, unreadableAllocs } from './deployment-failures.js';

/** Shortest time before each read of the allocations, milliseconds. */
const PAUSE_MS = 1_000;
/** Long lists are read less often, so that a monitor costs the servers the same for any job. */
const PAUSE_PER_ALLOC_MS = 10;
/** A job can make each failure look different. */
const MAX_REPORTED = 20;
const PORT_NOTE = 'The app listens on ';

interface FailureWatchOptions {
  readonly isVerbose: boolean;
  readonly print: (text: string) => void;
  readonly signal: AbortSignal;
}

/**
 * Prints each cause of a deployment's failing allocations once. It watches the allocations, because the deployment does not change
 * while their tasks restart or wait.
 */
export class FailureWatch {
  readonly #client: ApiClient;
  readonly #options: FailureWatchOptions;
  readonly #reported = new Set<string>();
  readonly #stop = new AbortController();
  #watching: Promise<void> | undefined;

  constructor(client: ApiClient, options: FailureWatchOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Starts to watch, unless it has. */
  start(deployment: Deployment): void {
    // The monitor reports an agent that fails, and `finish` reads the allocations again.
    this.#watching ??= withSignals([this.#stop.signal, this.#options.signal], (signal) =>
      this.#watch(deployment, signal),
    ).catch(() => undefined);
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Stops, and prints the remaining causes if the deployment has failed. */
  async finish(deployment: Deployment): Promise<void> {
    const { print, signal } = this.#options;
    this.stop();
    await this.#watching;
    if (deployment.Status !== 'failed') return;
    try {
      await this.#report(await fetchDeploymentFailures(this.#client, deployment, signal));
    } catch (error) {
      if (!signal.aborted) print(`${unreadableAllocs(error)}\n`);
    }
  }

  async #watch({ ID, Namespace }: Deployment, signal: AbortSignal): Promise<void> {
    await wait(PAUSE_MS, undefined, { signal });
    const parameters = { id: ID, namespace: Namespace };
    const options = { signal, whileWaiting: { stale: 'true' } };
    for await (const allocs of this.#client.watch('/v1/deployment/allocations/{id}', parameters, options)) {
      this.#reportPorts(allocs ?? []);
      await this.#report(failuresOf(allocs ?? [], Date.now()));
      await wait(Math.max(PAUSE_MS, (allocs ?? []).length * PAUSE_PER_ALLOC_MS), undefined, { signal });
    }
  }

  /** The `node` driver notes an app that listens on the wrong port, long before its deadline. */
  #reportPorts(allocs: readonly AllocationListStub[]): void {
    const events = allocs.flatMap(({ TaskStates }) =>
      Object.values(TaskStates ?? {}).flatMap(({ Events }) => Events ?? []),
    );
    const note = events.find(({ Type, DisplayMessage }) => Type === 'Driver' && DisplayMessage.startsWith(PORT_NOTE));
    if (note === undefined || this.#reported.has(PORT_NOTE)) return;
    this.#reported.add(PORT_NOTE);
    this.#options.print(`\n${oneLine(note.DisplayMessage)}.\n\n`);
  }

  async #report(failures: readonly Failure[]): Promise<void> {
    const { isVerbose, print, signal } = this.#options;
    const fresh = failures.filter(({ key }) => !this.#reported.has(key));
    if (fresh.length === 0 || this.#reported.size >= MAX_REPORTED) return;
    for (const { key } of fresh) this.#reported.add(key);
    const text = await buildFailureTexts(this.#client, fresh, { isVerbose, signal });
    if (!signal.aborted) print(`\n${text}\n\n`);
  }
}
