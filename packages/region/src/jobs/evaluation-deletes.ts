import type { JobKey } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain/internal';
import { SystemClock, TimeSlicer, type Clock } from '@steppe/runtime';
import {
  compileFilter,
  EVALUATIONS,
  type Indexed,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import { jobKey, SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import { refreshJobStatus } from '../scheduling/job-rows.js';

/** Maximum number of evaluations named in one request. */
export const MAX_DELETED = 7_281;
/** Number of evaluations deleted in one write, which blocks the event loop. */
const BATCH_SIZE = 128;

/** Deletes evaluations on request while scheduling is paused. */
export class EvaluationDeletes {
  readonly #state: StateStore;
  readonly #clock: Clock;

  constructor(state: StateStore, clock: Clock = new SystemClock()) {
    this.#state = state;
    this.#clock = clock;
  }

  /**
   * @returns the number of deleted evaluations
   * @throws EVALS_BROKER_RUNNING, EVAL_NOT_FOUND, and what a transaction throws
   */
  async byId(ids: readonly string[]): Promise<Indexed<number>> {
    const snapshot = this.#state.snapshot();
    assertPaused(snapshot);
    if (ids.some((id) => snapshot.get(EVALUATIONS, id) === undefined)) throw regionError('EVAL_NOT_FOUND');
    return this.#delete(ids);
  }

  /**
   * @returns the number of deleted evaluations
   * @throws EVALS_BROKER_RUNNING, FILTER_INVALID, FILTER_NOT_APPLICABLE, and what a transaction throws
   */
  async byFilter(expression: string): Promise<Indexed<number>> {
    const filter = compileFilter(expression);
    const snapshot = this.#state.snapshot();
    assertPaused(snapshot);
    const turns = new TimeSlicer(this.#clock);
    const ids: string[] = [];
    for (const row of snapshot.range(EVALUATIONS)) {
      if (turns.isOver) await turns.next();
      if (filter.matches(EVALUATION_WIRE.encodeFields(row, filter.fields))) ids.push(row.id);
    }
    return this.#delete(ids);
  }

  async #delete(ids: readonly string[]): Promise<Indexed<number>> {
    let index = this.#state.index;
    for (let from = 0; from < ids.length; from += BATCH_SIZE) {
      index = await writeInBatches(ids.slice(from, from + BATCH_SIZE), async (part) => {
        const deleted = await this.#state.transact((tx) => {
          assertPaused(tx);
          remove(tx, part);
        });
        return deleted.index;
      });
    }
    return { index, value: ids.length };
  }
}

/** A running broker would still hand out deleted evaluations. */
function assertPaused(reader: StateReader): void {
  const settings = reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY);
  if (settings?.pauseEvalBroker !== true) throw regionError('EVALS_BROKER_RUNNING');
}

function remove(tx: StateTransaction, ids: readonly string[]): void {
  const jobs = new Map<string, JobKey>();
  for (const id of ids) {
    const row = tx.get(EVALUATIONS, id);
    if (row === undefined) continue;
    const key = { namespace: row.namespace, id: row.jobId };
    tx.delete(EVALUATIONS, id);
    jobs.set(jobKey(key), key);
  }
  for (const key of jobs.values()) refreshJobStatus(tx, key);
}
