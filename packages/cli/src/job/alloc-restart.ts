import type { Allocation, AllocationListStub, ApiClient } from '@steppe/api';
import { restartUntilHealthy } from '@steppe/api/internal';
import { goQuote } from '@steppe/values';
import { placementReasons } from '#workstation';
import { isClientTerminal } from '../alloc/alloc-state.js';
import { displayId } from '../format/cells.js';
import { inNamespace } from '../shared/in-namespace.js';
import type { JobKey } from './job-lookup.js';
import type { RestartOptions } from './restart-options.js';

/** The scheduler cannot place a replacement. Later batches would fail too, so the restart is aborted. */
export class PlacementFailed extends Error {}

interface RestartContext {
  readonly job: JobKey;
  readonly jobType: string;
  readonly options: RestartOptions;
  readonly isVerbose: boolean;
  readonly signal: AbortSignal;
  /** Prints a line of progress. */
  readonly log: (line: string) => void;
}

/** Restarts single allocations in place, or replaces them. */
export class AllocRestarter {
  readonly #client: ApiClient;
  readonly #context: RestartContext;

  constructor(client: ApiClient, context: RestartContext) {
    this.#client = client;
    this.#context = context;
  }

  /**
   * Restarts an allocation, and resolves when the next batch may follow.
   * @param isLast - whether no batch follows, so that nothing depends on the allocation's health
   */
  async restart(alloc: AllocationListStub, isLast: boolean): Promise<void> {
    const { job, options, signal, log } = this.#context;
    const where = `allocation ${this.#quotedId(alloc.ID)} for group ${goQuote(alloc.TaskGroup)}`;
    if (options.isRescheduling) {
      log(`Rescheduling ${where}`);
      await this.#replace(alloc);
      return;
    }
    const key = { id: alloc.ID, ...inNamespace(job.namespace) };
    const tasks = options.tasks.filter((task) => hasTask(alloc, task));
    const restartTasks = async (): Promise<void> => {
      for (const task of tasks.length === 0 ? [''] : tasks) {
        const what = task === '' ? `${options.allTasks ? 'all' : 'running'} tasks` : `task ${goQuote(task)}`;
        log(`Restarting ${what} in ${where}`);
        await this.#client.put('/v1/client/allocation/{id}/restart', key, {
          TaskName: task,
          AllTasks: options.allTasks,
        });
      }
    };
    if (isLast || !options.awaitsHealth) return restartTasks();
    await restartUntilHealthy(this.#client, { id: alloc.ID, namespace: job.namespace, tasks, signal }, async () => {
      await restartTasks();
      log(`Waiting for ${where} to be healthy`);
    });
  }

  async #replace(alloc: AllocationListStub): Promise<void> {
    const { log } = this.#context;
    await this.#requirePlaced(await this.#stop(alloc), alloc);
    const next = await this.#until(alloc.ID, ({ NextAllocation = '' }) => NextAllocation !== '');
    const nextId = next.NextAllocation ?? '';
    const shown = this.#quotedId(nextId);
    log(`Allocation ${this.#quotedId(alloc.ID)} replaced by ${shown}, waiting for ${shown} to start running`);
    const { ClientStatus } = await this.#until(
      nextId,
      (now) => now.ClientStatus === 'running' || isClientTerminal(now),
    );
    log(`Allocation ${shown} is ${goQuote(ClientStatus)}`);
    if (['failed', 'lost'].includes(ClientStatus)) throw new Error(`its replacement ${shown} is ${ClientStatus}`);
  }

  /** @returns the ID of the evaluation that replaces the allocation */
  async #stop({ ID }: AllocationListStub): Promise<string> {
    const { job, jobType, options } = this.#context;
    const query = { id: ID, ...inNamespace(job.namespace), no_shutdown_delay: options.noShutdownDelay };
    const stopped = await this.#client.put('/v1/allocation/{id}/stop', query);
    if (jobType !== 'system') return stopped.EvalID;
    // System jobs do not replace an allocation that was stopped by a user, unless they are forced to.
    const forced = { JobID: job.id, EvalOptions: { ForceReschedule: true } };
    return (await this.#client.put('/v1/job/{id}/evaluate', job, forced)).EvalID;
  }

  /** @throws PlacementFailed if the evaluation has a placement failure for the group */
  async #requirePlaced(evalId: string, { TaskGroup }: AllocationListStub): Promise<void> {
    const { job, signal } = this.#context;
    const parameters = { id: evalId, ...inNamespace(job.namespace) };
    for await (const now of this.#client.watch('/v1/evaluation/{id}', parameters, { signal })) {
      const failure = now.FailedTGAllocs?.[TaskGroup];
      if (failure !== undefined) {
        throw new PlacementFailed(
          `Evaluation ${this.#quotedId(evalId)} has placement failures for group ${goQuote(TaskGroup)}:\n${placementReasons(failure)}`,
        );
      }
      if (now.Status !== 'pending') return;
    }
  }

  async #until(id: string, isReached: (alloc: Allocation) => boolean): Promise<Allocation> {
    const { job, signal } = this.#context;
    const parameters = { id, ...inNamespace(job.namespace) };
    for await (const now of this.#client.watch('/v1/allocation/{id}', parameters, { signal })) {
      if (isReached(now)) return now;
    }
    throw signal.reason;
  }

  #quotedId(id: string): string {
    return goQuote(displayId(id, this.#context.isVerbose));
  }
}

export const hasTask = ({ TaskStates }: AllocationListStub, task: string): boolean =>
  Object.hasOwn(TaskStates ?? {}, task);
