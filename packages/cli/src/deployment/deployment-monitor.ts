import type { ApiClient, Deployment } from '@steppe/api';
import { parseRollback } from '@steppe/domain/internal';
import { backoffMs } from '@steppe/runtime/internal';
import { goQuote } from '@steppe/values';
import { setTimeout as wait } from 'node:timers/promises';
import { displayId } from '../format/cells.js';
import type { CliIo } from '../shared/cli-io.js';
import { section } from '../format/section.js';
import { formatTime } from '../format/time.js';
import { allocTable } from '../alloc/alloc-table.js';
import { inNamespace } from '../shared/in-namespace.js';
import { deploymentDetails } from './deployment-table.js';
import { FailureWatch } from './failure-watch.js';
import { LiveText } from './live-text.js';

/** Statuses that do not change without an operator. */
const FINAL: ReadonlySet<string> = new Set(['successful', 'cancelled', 'blocked', 'failed']);
/** Time for the servers to auto-revert the job after a failure. */
const REVERT_MS = 1_000;
const MAX_REVERT_WAITS = 15;
/** Backoff between failed reads, in a terminal. */
const BACKOFF_MS: readonly number[] = Array.from({ length: 10 }, (_, at) =>
  backoffMs({ baseMs: 1_000, maxMs: 12_000 }, at + 1),
);

interface MonitorOptions {
  readonly isVerbose: boolean;
  readonly namespace?: string | undefined;
  /** Longest time between two reads, such as `2s`; default: until the deployment changes. */
  readonly every?: string;
  /** Text before the empty line that separates two states. */
  readonly indent?: string;
}

/** Shows the state of a deployment after each change until it has ended, and why its allocations fail. */
export class DeploymentMonitor {
  readonly #client: ApiClient;
  readonly #io: CliIo;
  readonly #options: MonitorOptions;
  readonly #query: { readonly namespace?: string };

  constructor(client: ApiClient, io: CliIo, options: MonitorOptions) {
    this.#client = client;
    this.#io = io;
    this.#options = options;
    this.#query = inNamespace(options.namespace);
  }

  /** Also monitors the deployments of auto-reverts. @returns whether the first one succeeded */
  async follow(deploymentId: string, signal: AbortSignal): Promise<boolean> {
    const first = await this.#end(deploymentId, signal);
    let next = await this.#findRevert(first, signal);
    while (next !== undefined) {
      this.#io.writeOut('\n');
      next = await this.#findRevert(await this.#end(next.ID, signal), signal);
    }
    return first.Status === 'successful';
  }

  /** Shows each state of a deployment. @returns its final state */
  async #end(id: string, signal: AbortSignal): Promise<Deployment> {
    const { isVerbose, every, indent = '' } = this.#options;
    const live = this.#io.isTerminal ? new LiveText(this.#io) : undefined;
    const name = `Deployment ${goQuote(displayId(id, isVerbose))}`;
    const watched = {
      whileWaiting: { stale: 'true', ...(every === undefined ? {} : { wait: every }) },
      signal,
      retryPausesMs: live === undefined ? [] : BACKOFF_MS,
    };
    const print = (text: string): void => {
      const write = (): void => this.#io.writeError(text);
      if (live === undefined) write();
      else live.writeAbove(write);
    };
    const failures = new FailureWatch(this.#client, { isVerbose, print, signal });
    try {
      const states = this.#client.watch('/v1/deployment/{id}', { id, ...this.#query }, watched);
      for await (const now of states) {
        const text = `${formatTime(Date.now() * 1e6)}\n${await this.#describeState(now)}`;
        const isFinal = FINAL.has(now.Status);
        if (isFinal) await failures.finish(now);
        else failures.start(now);
        if (live === undefined) this.#io.writeOut(`${indent}\n${text}\n`);
        else if (isFinal) live.end(now.Status === 'successful' ? '✓' : '!', `${name} ${now.Status}`, `\n${text}`);
        else live.show(`${name} in progress...`, `\n${text}`);
        if (isFinal) return now;
      }
    } finally {
      failures.stop();
      live?.stop();
    }
    throw signal.reason;
  }

  async #describeState(deployment: Deployment): Promise<string> {
    const { isVerbose } = this.#options;
    const state = deploymentDetails(deployment, { isVerbose });
    if (!isVerbose) return state;
    const allocs = await this.#client.get('/v1/deployment/allocations/{id}', { id: deployment.ID, ...this.#query });
    return `${state}\n\n${section('Allocations', allocTable(allocs ?? [], { isVerbose, nowMs: Date.now() }))}`;
  }

  /** The deployment of the auto-revert after this one has failed; `undefined` if there is none. */
  async #findRevert(ended: Deployment, signal: AbortSignal): Promise<Deployment | undefined> {
    const mayRevert = Object.values(ended.TaskGroups ?? {}).some(({ AutoRevert }) => AutoRevert);
    if (ended.Status !== 'failed' || !mayRevert) return undefined;
    // Busy servers need longer to create the deployment of a revert that they have announced.
    const attempts = parseRollback(ended.StatusDescription) === undefined ? 1 : MAX_REVERT_WAITS;
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      await wait(REVERT_MS, undefined, { signal });
      const newest = await this.#client.get('/v1/job/{id}/deployment', { id: ended.JobID, ...this.#query });
      if (newest?.ID !== ended.ID) return newest ?? undefined;
    }
    return undefined;
  }
}
