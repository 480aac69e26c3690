import type { ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import type { AllocStubWire, AllocWire } from '../alloc/alloc-wire.js';
import { isEnded } from '../alloc/alloc-wire.js';
import type { EvalWire } from '../eval/eval-wire.js';
import { shownId } from '../format/cells.js';
import type { FoundJob } from './job-lookup.js';
import type { JobWrittenWire } from './job-wire.js';
import { placementReasons } from '../eval/placement-failure.js';
import type { RestartOptions } from './restart-options.js';

/** The servers cannot place a replacement. The same would happen to the next allocations, so their restart must not begin. */
export class NotReplaced extends Error {}

interface Restarting {
  readonly job: FoundJob;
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
  async restart(alloc: AllocStubWire): Promise<void> {
    const { job, options, tell } = this.#restarting;
    const where = `allocation ${this.#shown(alloc.ID)} for group ${goQuote(alloc.TaskGroup)}`;
    if (options.isRescheduling) {
      tell(`Rescheduling ${where}`);
      await this.#replace(alloc);
      return;
    }
    const path = `/v1/client/allocation/${alloc.ID}/restart`;
    const own = options.tasks.filter((task) => hasTask(alloc, task));
    for (const task of own.length === 0 ? [''] : own) {
      const what = task === '' ? `${options.allTasks ? 'all' : 'running'} tasks` : `task ${goQuote(task)}`;
      tell(`Restarting ${what} in ${where}`);
      await this.#client.put(path, job.query, { TaskName: task, AllTasks: options.allTasks });
    }
  }

  async #replace(alloc: AllocStubWire): Promise<void> {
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
  async #stop({ ID }: AllocStubWire): Promise<string> {
    const { job, jobType, options } = this.#restarting;
    const query = { ...job.query, no_shutdown_delay: `${options.noShutdownDelay}` };
    const stopped = (await this.#client.put(`/v1/allocation/${ID}/stop`, query)) as JobWrittenWire;
    if (jobType !== 'system') return stopped.EvalID;
    // System jobs do not replace an allocation that was stopped by a user, unless they are forced to.
    const forced = { JobID: job.id, EvalOptions: { ForceReschedule: true } };
    return ((await this.#client.put(`${job.path}/evaluate`, job.query, forced)) as JobWrittenWire).EvalID;
  }

  /** @throws NotReplaced if the evaluation has found no place for the group */
  async #demandPlaced(evalId: string, { TaskGroup }: AllocStubWire): Promise<void> {
    const { job, signal } = this.#restarting;
    const asked = { id: evalId, ...job.query };
    for await (const now of this.#client.watch('/v1/evaluation/{id}', asked, { signal }) as AsyncIterable<EvalWire>) {
      const failure = now.FailedTGAllocs?.[TaskGroup];
      if (failure !== undefined) {
        throw new NotReplaced(
          `Evaluation ${this.#shown(evalId)} has placement failures for group ${goQuote(TaskGroup)}:\n${placementReasons(failure)}`,
        );
      }
      if (now.Status !== 'pending') return;
    }
  }

  async #until(id: string, isReached: (alloc: AllocWire) => boolean): Promise<AllocWire> {
    const { job, signal } = this.#restarting;
    const asked = { id, ...job.query };
    for await (const now of this.#client.watch('/v1/allocation/{id}', asked, { signal }) as AsyncIterable<AllocWire>) {
      if (isReached(now)) return now;
    }
    throw signal.reason;
  }

  #shown(id: string): string {
    return goQuote(shownId(id, this.#restarting.isVerbose));
  }
}

export const hasTask = ({ TaskStates }: AllocStubWire, task: string): boolean => Object.hasOwn(TaskStates ?? {}, task);
