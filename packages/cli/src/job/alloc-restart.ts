import type { Allocation, AllocationListStub, ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import { isEnded } from '../alloc/is-ended.js';
import { shownId } from '../format/cells.js';
import { inNamespace } from '../shared/in-namespace.js';
import type { JobKey } from './job-lookup.js';
import { placementReasons } from '../eval/placement-failure.js';
import type { RestartOptions } from './restart-options.js';

/** The servers cannot place a replacement. The same would happen to the next allocations, so their restart must not begin. */
export class NotReplaced extends Error {}

interface Restarting {
  readonly job: JobKey;
  readonly jobType: string;
  readonly options: RestartOptions;
  readonly isVerbose: boolean;
  readonly signal: AbortSignal;
  /** Prints a line of progress. */
  readonly tell: (line: string) => void;
}

/** Restarts single allocations in place, or replaces them. */
export class AllocRestarter {
  readonly #client: ApiClient;
  readonly #restarting: Restarting;

  constructor(client: ApiClient, restarting: Restarting) {
    this.#client = client;
    this.#restarting = restarting;
  }

  /** Resolves when the allocation, or the one that replaces it, runs again. */
  async restart(alloc: AllocationListStub): Promise<void> {
    const { job, options, tell } = this.#restarting;
    const where = `allocation ${this.#shown(alloc.ID)} for group ${goQuote(alloc.TaskGroup)}`;
    if (options.isRescheduling) {
      tell(`Rescheduling ${where}`);
      await this.#replace(alloc);
      return;
    }
    const key = { id: alloc.ID, ...inNamespace(job.namespace) };
    const own = options.tasks.filter((task) => hasTask(alloc, task));
    for (const task of own.length === 0 ? [''] : own) {
      const what = task === '' ? `${options.allTasks ? 'all' : 'running'} tasks` : `task ${goQuote(task)}`;
      tell(`Restarting ${what} in ${where}`);
      await this.#client.put('/v1/client/allocation/{id}/restart', key, { TaskName: task, AllTasks: options.allTasks });
    }
  }

  async #replace(alloc: AllocationListStub): Promise<void> {
    const { tell } = this.#restarting;
    await this.#demandPlaced(await this.#stop(alloc), alloc);
    const next = await this.#until(alloc.ID, ({ NextAllocation = '' }) => NextAllocation !== '');
    const nextId = next.NextAllocation ?? '';
    const shown = this.#shown(nextId);
    tell(`Allocation ${this.#shown(alloc.ID)} replaced by ${shown}, waiting for ${shown} to start running`);
    const { ClientStatus } = await this.#until(nextId, (now) => now.ClientStatus === 'running' || isEnded(now));
    tell(`Allocation ${shown} is ${goQuote(ClientStatus)}`);
    if (['failed', 'lost'].includes(ClientStatus)) throw new Error(`its replacement ${shown} is ${ClientStatus}`);
  }

  /** @returns the id of the evaluation that replaces the allocation */
  async #stop({ ID }: AllocationListStub): Promise<string> {
    const { job, jobType, options } = this.#restarting;
    const query = { id: ID, ...inNamespace(job.namespace), no_shutdown_delay: options.noShutdownDelay };
    const stopped = await this.#client.put('/v1/allocation/{id}/stop', query);
    if (jobType !== 'system') return stopped.EvalID;
    // System jobs do not replace an allocation that was stopped by a user, unless they are forced to.
    const forced = { JobID: job.id, EvalOptions: { ForceReschedule: true } };
    return (await this.#client.put('/v1/job/{id}/evaluate', job, forced)).EvalID;
  }

  /** @throws NotReplaced if the evaluation has found no place for the group */
  async #demandPlaced(evalId: string, { TaskGroup }: AllocationListStub): Promise<void> {
    const { job, signal } = this.#restarting;
    const asked = { id: evalId, ...inNamespace(job.namespace) };
    for await (const now of this.#client.watch('/v1/evaluation/{id}', asked, { signal })) {
      const failure = now.FailedTGAllocs?.[TaskGroup];
      if (failure !== undefined) {
        throw new NotReplaced(
          `Evaluation ${this.#shown(evalId)} has placement failures for group ${goQuote(TaskGroup)}:\n${placementReasons(failure)}`,
        );
      }
      if (now.Status !== 'pending') return;
    }
  }

  async #until(id: string, isReached: (alloc: Allocation) => boolean): Promise<Allocation> {
    const { job, signal } = this.#restarting;
    const asked = { id, ...inNamespace(job.namespace) };
    for await (const now of this.#client.watch('/v1/allocation/{id}', asked, { signal })) {
      if (isReached(now)) return now;
    }
    throw signal.reason;
  }

  #shown(id: string): string {
    return goQuote(shownId(id, this.#restarting.isVerbose));
  }
}

export const hasTask = ({ TaskStates }: AllocationListStub, task: string): boolean =>
  Object.hasOwn(TaskStates ?? {}, task);
