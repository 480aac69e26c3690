import { newEvaluation } from '@steppe/domain';
import { withTransition } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { Indexed, StateStore } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { isLive } from '../nodes/live-allocations.js';
import { readJob } from '../scheduling/job-rows.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';

export interface AllocationStopsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

export interface StopOptions {
  /** Kills the allocation's tasks immediately, ignoring their shutdown delay. */
  readonly noShutdownDelay: boolean;
  /** Marks the allocation for rescheduling on another node. */
  readonly reschedule: boolean;
}

/** Stops single allocations; their schedulers replace them. */
export class AllocationStops {
  readonly #deps: AllocationStopsDeps;

  constructor(deps: AllocationStopsDeps) {
    this.#deps = deps;
  }

  /**
   * @returns the id of the evaluation that stops the allocation
   * @throws ALLOC_TO_STOP_NOT_FOUND, and what a transaction throws
   */
  async stop(id: string, { noShutdownDelay, reschedule }: StopOptions): Promise<Indexed<string>> {
    const { state, clock, random } = this.#deps;
    const evalId = random.uuid();
    const nowMs = clock.now();
    return state.transact((tx) => {
      const allocation = tx.get(ALLOCATIONS, id);
      if (allocation === undefined) throw regionError('ALLOC_TO_STOP_NOT_FOUND');
      const { namespace, jobId, jobType, jobModifyIndex } = allocation;
      const job = readJob(tx, { namespace, id: jobId }) ?? {
        namespace,
        id: jobId,
        type: jobType,
        priority: ORPHAN_PRIORITY,
        jobModifyIndex,
      };
      if (isLive(tx, allocation)) {
        const transition = {
          migrate: true,
          ...(reschedule ? { reschedule } : {}),
          ...(noShutdownDelay ? { noShutdownDelay } : {}),
        };
        putDesiredAllocations(tx, [withTransition(allocation, transition)]);
      }
      putEvaluations(tx, [newEvaluation(job, { id: evalId, triggeredBy: 'alloc-stop', nowMs })]);
      return evalId;
    });
  }
}

/** Priority for allocations whose job no longer exists. */
const ORPHAN_PRIORITY = 50;
