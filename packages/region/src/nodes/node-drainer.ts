import type { Allocation, Evaluation } from '@steppe/domain';
import { withTransition } from '@steppe/domain/internal';
import type { Clock, Logger, Phase, Random, Startable, Timer } from '@steppe/runtime';
import { ClockWatch } from '@steppe/runtime/internal';
import {
  EVALUATIONS,
  JOBS,
  type Commit,
  type Leadership,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, jobKey, NODES } from '@steppe/state/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { groupBy, type Some } from '@steppe/values/internal';
import { writeInBatches } from '../scheduling/write-in-batches.js';
import { putDesiredAllocations, putEvaluations } from '../scheduling/region-writes.js';
import { haltEvent, stopFirstEvent, waitEvent } from './drain-events.js';
import { confirmDrained, confirmMigrations, planDrains } from './drain-plan.js';
import { awaitingSuccessors, isReleased, releaseWrites } from './drain-successors.js';
import type { NodeAvailability } from './node-availability.js';
import { evaluationFor } from './node-evaluations.js';
import { putNode, type NodeEventInput } from './node-events.js';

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
/** The time that the deadlines get to follow a jump of the clock. */
const JUMP_PAUSE_MS = 5_000;

/**
 * Drains nodes: marks allocations for migration at the pace their groups allow, and completes the drain once the node
 * is empty. Runs on the leader.
 */
export class NodeDrainer implements Startable {
  readonly name = 'node-drainer';
  readonly phase: Phase = 'work';
  readonly #deps: NodeDrainerDeps;
  readonly #unlisten: (() => void)[] = [];
  readonly #watch: ClockWatch;
  #timer: Timer | undefined;
  #deadline: Timer | undefined;
  #isChecking = false;
  #needsRecheck = false;
  /** The jobs that the last plan depends on. */
  #jobs: ReadonlySet<string> = new Set();

  constructor(deps: NodeDrainerDeps) {
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  async start(): Promise<void> {
    const { state, leadership } = this.#deps;
    this.#unlisten.push(
      leadership.onDidChange(() => this.#scheduleCheck()),
      state.onDidCommit((commit) => {
        if (!leadership.isLeader || this.#timer !== undefined) return;
        if (commit === undefined || this.#affectsPlan(commit)) this.#scheduleCheck();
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

  #affectsPlan({ mutations }: Commit): boolean {
    const snapshot = this.#deps.state.snapshot();
    const [draining] = snapshot.find(NODES, 'draining', 'true');
    const [awaiting] = awaitingSuccessors(snapshot);
    return mutations.some(({ table, key }) => {
      if (table === NODES.name) return true;
      if (draining === undefined && awaiting === undefined) return false;
      if (table === EVALUATIONS.name && awaiting !== undefined) {
        const { namespace = '', jobId = '' } = snapshot.get(EVALUATIONS, key) ?? {};
        return this.#jobs.has(jobKey({ namespace, id: jobId }));
      }
      if (table === CSI_ATTACHMENTS.name) return true;
      if (table === JOBS.name) return this.#jobs.has(key);
      if (table !== ALLOCATIONS.name) return false;
      const allocation = snapshot.get(ALLOCATIONS, key);
      if (allocation === undefined) return true;
      const { namespace, jobId, nodeId } = allocation;
      return this.#jobs.has(jobKey({ namespace, id: jobId })) || snapshot.get(NODES, nodeId)?.drain !== undefined;
    });
  }

  #scheduleCheck(delayMs: number = WINDOW_MS): void {
    if (!this.#deps.leadership.isLeader) return;
    this.#timer ??= this.#deps.clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      if (this.#watch.takeJumpMs() > 0) this.#scheduleCheck(JUMP_PAUSE_MS);
      else void this.#check();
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
    const { state, clock, logger } = this.#deps;
    let retryAtMs = Infinity;
    const failed = (error: unknown, fields: NodeFields = {}): void => {
      // A node that has been deleted meanwhile needs no drain.
      if (isSteppeError(error, 'NODE_NOT_FOUND')) return;
      logger.warn('failed to drain node', { ...fields, error: errorMessage(error) });
      retryAtMs = clock.now() + RETRY_MS;
    };
    try {
      const plan = planDrains(state.snapshot(), clock.now());
      const { migrate, halted, waits, released, drainedNodeIds, recheckAtMs } = plan;
      this.#jobs = plan.jobs;
      await this.#write(released, releaseAllocations).catch(failed);
      await Promise.all(
        drainedNodeIds.map((id) => this.#complete(id).catch((error: unknown) => failed(error, { node_id: id }))),
      );
      // Ordered by job, because each batch counts all allocations of its jobs.
      const allocations = groupByJob([...migrate.values()].flat()).flat();
      for (let start = 0; start < allocations.length; start += BATCH_SIZE) {
        await this.#markBatch(allocations.slice(start, start + BATCH_SIZE), failed);
      }
      for (const [id, wait] of waits)
        if (wait.isFailing || !halted.has(id)) await this.#recordWait(id, waitEvent(wait));
      for (const [id, unhealthy] of halted)
        if (waits.get(id)?.isFailing !== true) await this.#recordWait(id, haltEvent(unhealthy));
      return Math.min(recheckAtMs, retryAtMs);
    } catch (error) {
      failed(error);
      return retryAtMs;
    }
  }

  async #complete(id: string): Promise<void> {
    const { availability, clock, logger } = this.#deps;
    const drain = { isDone: false };
    await availability.completeDrain(id, (reader) => (drain.isDone = confirmDrained(reader, id, clock.now())));
    if (drain.isDone) logger.info('node drain complete', { node_id: id });
  }

  /** Records why a drain waits, unless the node's last event already says so. */
  async #recordWait(nodeId: string, event: NodeEventInput): Promise<void> {
    const { state, clock } = this.#deps;
    const isUnrecorded = (reader: StateReader): boolean => {
      const node = reader.get(NODES, nodeId);
      return node?.drain !== undefined && node.events.at(-1)?.message !== event.message;
    };
    if (!isUnrecorded(state.snapshot())) return;
    await state.transact((tx) => {
      if (isUnrecorded(tx)) recordEvent(tx, nodeId, event, clock.now());
    });
  }

  /** Marks allocations together. If that fails, each node is tried alone. */
  async #markBatch(batch: readonly Allocation[], failed: (error: unknown, fields: NodeFields) => void): Promise<void> {
    try {
      await this.#write(batch, markMigrations);
    } catch {
      for (const [id, allocations] of groupBy(batch, ({ nodeId }) => nodeId)) {
        await this.#write(allocations, markMigrations).catch((error: unknown) => failed(error, { node_id: id }));
      }
    }
  }

  async #write(allocations: readonly Allocation[], change: typeof markMigrations): Promise<void> {
    const { state, clock, random } = this.#deps;
    await writeInBatches(
      allocations.map(({ id }) => id),
      async (ids, options) =>
        (await state.transact((tx) => change(tx, ids, { nowMs: clock.now(), random }), options)).index,
    );
  }
}

interface WriteContext {
  readonly nowMs: number;
  readonly random: Random;
}

type NodeFields = { readonly node_id?: string };

/** Maximum number of allocations that one transaction marks. */
const BATCH_SIZE = 100;
const RETRY_MS = 5_000;
/** Deadlines are wall-clock times, which a long timer would miss if the clock is adjusted. */
const MAX_DELAY_MS = 60_000;

/** Marks allocations of any number of draining nodes for migration, and creates the evaluations that move them. */
function markMigrations(tx: StateTransaction, ids: readonly string[], { nowMs, random }: WriteContext): void {
  // Meanwhile the drain may have been canceled, an allocation may have failed, or an earlier leader may have written.
  const confirmed = confirmMigrations(tx, ids, nowMs);
  putDesiredAllocations(
    tx,
    confirmed.map(({ allocation, step }) =>
      step === 'awaits successor'
        ? { ...allocation, awaitsSuccessor: true }
        : { ...withTransition(allocation, { migrate: true }), modifyTimeMs: nowMs },
    ),
  );
  for (const { allocation, step } of confirmed)
    if (step === 'stops first') recordEvent(tx, allocation.nodeId, stopFirstEvent(allocation), nowMs);
  evaluateDrained(
    tx,
    confirmed.map(({ allocation }) => allocation),
    { nowMs, random },
  );
}

/** Withdraws the successors of allocations whose drain has been canceled. */
function releaseAllocations(tx: StateTransaction, ids: readonly string[], context: WriteContext): void {
  const released: Allocation[] = [];
  for (const id of ids) {
    const allocation = tx.get(ALLOCATIONS, id);
    if (allocation === undefined || !isReleased(tx, allocation)) continue;
    putDesiredAllocations(tx, releaseWrites(tx, allocation, context.nowMs));
    released.push(allocation);
  }
  evaluateDrained(tx, released, context);
}

function evaluateDrained(tx: StateTransaction, changed: readonly Allocation[], { nowMs, random }: WriteContext): void {
  const evaluations: Evaluation[] = [];
  for (const allocations of groupByJob(changed)) {
    const [{ namespace, jobId, jobType }] = allocations;
    const job = { namespace, id: jobId };
    const nodeIds = nodeIdsOf(allocations);
    // One evaluation moves all marked allocations of a job, but those of system jobs each concern one node.
    const causes = jobType === 'system' || jobType === 'sysbatch' ? nodeIds : nodeIds.slice(0, 1);
    for (const id of causes) evaluations.push(evaluationFor(tx, { id }, job, { trigger: 'node-drain', nowMs, random }));
  }
  putEvaluations(tx, evaluations);
}

const nodeIdsOf = (allocations: readonly Allocation[]): readonly string[] => [
  ...new Set(allocations.map(({ nodeId }) => nodeId)),
];

const groupByJob = (allocations: readonly Allocation[]): readonly Some<Allocation>[] => [
  ...groupBy(allocations, ({ namespace, jobId }) => jobKey({ namespace, id: jobId })).values(),
];

function recordEvent(tx: StateTransaction, nodeId: string, event: NodeEventInput, nowMs: number): void {
  const node = tx.get(NODES, nodeId);
  if (node !== undefined && node.events.at(-1)?.message !== event.message) putNode(node, event, { tx, nowMs });
}
