import type { Allocation, JobKey } from '@steppe/domain';
import { errorMessage, isTerminalAllocation, withTransition } from '@steppe/domain';
import type { Clock, Logger, Phase, Random, Startable, Timer } from '@steppe/runtime';
import type { Leadership, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, jobKey, JOBS, NODES } from '@steppe/state';
import { inBatches } from '../scheduling/in-batches.js';
import { allocationsOfJob } from '../scheduling/job-rows.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';
import { confirmedMigrations, planDrains } from './drain-plan.js';
import type { NodeAvailability } from './node-availability.js';
import { evaluationFor } from './node-evaluations.js';
import { putNode } from './node-events.js';

export interface NodeDrainerDeps {
  readonly state: StateStore;
  readonly leadership: Leadership;
  readonly availability: NodeAvailability;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Changes are debounced for this long, milliseconds. */
const WINDOW_MS = 100;

/**
 * Drains nodes: marks allocations for migration at the pace their groups allow, and completes the drain once the node
 * is empty. Runs on the leader.
 */
export class NodeDrainer implements Startable {
  readonly name = 'node-drainer';
  readonly phase: Phase = 'work';
  readonly #deps: NodeDrainerDeps;
  readonly #unlisten: (() => void)[] = [];
  #timer: Timer | undefined;
  #deadline: Timer | undefined;
  #isChecking = false;
  #needsRecheck = false;

  constructor(deps: NodeDrainerDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { state, leadership } = this.#deps;
    this.#unlisten.push(
      leadership.onDidChange(() => this.#scheduleCheck()),
      state.onDidCommit((commit) => {
        if (commit === undefined || commit.mutations.some(({ table }) => WATCHED.has(table))) this.#scheduleCheck();
      }),
    );
    this.#scheduleCheck();
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#timer?.cancel();
    this.#deadline?.cancel();
    this.#timer = undefined;
  }

  #scheduleCheck(): void {
    if (!this.#deps.leadership.isLeader) return;
    this.#timer ??= this.#deps.clock.setTimer(WINDOW_MS, () => {
      this.#timer = undefined;
      void this.#check();
    });
  }

  async #check(): Promise<void> {
    if (this.#isChecking) {
      this.#needsRecheck = true;
      return;
    }
    this.#isChecking = true;
    this.#deadline?.cancel();
    const { clock, leadership } = this.#deps;
    const recheckAtMs = leadership.isLeader ? await this.#drain() : Infinity;
    if (recheckAtMs < Infinity && this.#unlisten.length > 0) {
      const delayMs = Math.min(MAX_DELAY_MS, Math.max(0, recheckAtMs - clock.now()));
      this.#deadline = clock.setTimer(delayMs, () => this.#scheduleCheck());
    }
    this.#isChecking = false;
    if (this.#needsRecheck) {
      this.#needsRecheck = false;
      this.#scheduleCheck();
    }
  }

  /** @returns when to check again at the latest. Never rejects, and a node that fails does not hold up the others. */
  async #drain(): Promise<number> {
    const { state, availability, clock, logger } = this.#deps;
    let retryAtMs = Infinity;
    const failed = (error: unknown, fields: { readonly node_id?: string } = {}): void => {
      logger.warn('failed to drain node', { ...fields, error: errorMessage(error) });
      retryAtMs = clock.now() + RETRY_MS;
    };
    try {
      const { migrate, drainedNodeIds, recheckAtMs } = planDrains(state.snapshot(), clock.now());
      for (const id of drainedNodeIds) {
        await availability.completeDrain(id).then(
          () => logger.info('node drain complete', { node_id: id }),
          (error: unknown) => failed(error, { node_id: id }),
        );
      }
      for (const [id, allocations] of migrate) {
        await inBatches(allocations, (part) => this.#mark(id, part)).catch((error: unknown) =>
          failed(error, { node_id: id }),
        );
      }
      return Math.min(recheckAtMs, retryAtMs);
    } catch (error) {
      failed(error);
      return retryAtMs;
    }
  }

  /** @returns the index of the write */
  async #mark(nodeId: string, allocations: readonly Allocation[]): Promise<number> {
    const { state, clock, random } = this.#deps;
    const ids = allocations.map(({ id }) => id);
    const { index } = await state.transact((tx) => {
      const nowMs = clock.now();
      // Meanwhile the drain may have been canceled, an allocation may have failed, or an earlier leader may have written.
      const confirmed = confirmedMigrations(tx, ids, nowMs);
      putDesiredAllocations(
        tx,
        confirmed.map((allocation) => ({ ...withTransition(allocation, { migrate: true }), modifyTimeMs: nowMs })),
      );
      const keys = confirmed.map(({ namespace, jobId }): JobKey => ({ namespace, id: jobId }));
      const jobs = new Map(keys.map((key) => [jobKey(key), key]));
      for (const key of jobs.values()) recordUnhealthy(tx, nodeId, key, nowMs);
      const context = { trigger: 'node-drain', nowMs, random } as const;
      putEvaluations(
        tx,
        [...jobs.values()].map((key) => evaluationFor(tx, { id: nodeId }, key, context)),
      );
    });
    return index;
  }
}

/** Tells the operator that a drain continues past `healthy_deadline`, which can take a service down. */
function recordUnhealthy(tx: StateTransaction, nodeId: string, job: JobKey, nowMs: number): void {
  const node = tx.get(NODES, nodeId);
  const unhealthy = [...allocationsOfJob(tx, job)].find(
    (each) => each.nodeId !== nodeId && each.deploymentStatus?.healthy === false && !isTerminalAllocation(each),
  );
  if (node === undefined || unhealthy === undefined) return;
  const message = `Drain continues although allocation ${unhealthy.id.slice(0, 8)} (${unhealthy.name}) is unhealthy`;
  if (node.events.at(-1)?.message !== message) putNode(node, { message, subsystem: 'Drain' }, { tx, nowMs });
}

const WATCHED: ReadonlySet<string> = new Set([NODES.name, ALLOCATIONS.name, JOBS.name]);
const RETRY_MS = 5_000;
/** Deadlines are wall-clock times, which a long timer would miss if the clock is adjusted. */
const MAX_DELAY_MS = 60_000;
