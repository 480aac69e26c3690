import {
  isTerminalAllocation,
  wasSetUp,
  type DiskDemand,
  type DiskExport,
  type DiskQuery,
  type Predecessor,
  type PredecessorsQuery,
} from '@steppe/domain/internal';
import type { Allocation, NodeCredentials } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { ClockWatch } from '@steppe/runtime/internal';
import { awaitIndex } from '@steppe/scheduler/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { SteppeError } from '@steppe/values';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { diskDemandOf } from './disk-needs.js';
import { requireNodeSecret } from './node-secrets.js';

const MAX_WAIT_MS = 300_000;
const STATE_TIMEOUT_MS = 5_000;

/** Bounds the work and the response size for one allocation. */
const MAX_PREDECESSORS = 1_024;

export interface DiskHandoversDeps {
  readonly state: StateStore;
  readonly clock: Clock;
}

interface Cancellable {
  readonly signal: AbortSignal;
}

/** Tells nodes about the predecessors of their allocations, and authorizes reads of ephemeral disks. */
export class DiskHandovers {
  readonly #deps: DiskHandoversDeps;
  readonly #watch: ClockWatch;

  constructor(deps: DiskHandoversDeps) {
    this.#deps = deps;
    this.#watch = new ClockWatch(deps.clock);
  }

  /**
   * Blocks until none of the predecessors is running, or for `maxWaitMs`.
   * @throws NODE_SECRET_MISMATCH, STATE_BEHIND, HANDOVER_REFUSED
   */
  async predecessors(node: NodeCredentials, query: PredecessorsQuery & Cancellable): Promise<readonly Predecessor[]> {
    const { state, clock } = this.#deps;
    const { maxWaitMs, signal } = query;
    const successor = await this.#findSuccessor(node, query);
    const deadline = clock.monotonic() + Math.min(maxWaitMs, MAX_WAIT_MS);
    for (;;) {
      const { index } = state;
      const predecessors = predecessorsOf(state.snapshot(), successor);
      const running = predecessors.find(({ isRunning }) => isRunning);
      const timeoutMs = deadline - clock.monotonic();
      if (running === undefined || timeoutMs <= 0 || signal.aborted) return predecessors;
      const rows = [
        { table: ALLOCATIONS, key: running.id },
        { table: NODES, key: running.nodeId },
      ];
      await state.waitBeyond(rows, index, { timeoutMs, signal });
    }
  }

  /**
   * Checks that a node may read the disk of a predecessor.
   * @returns the node that has the disk, and what that node should send
   * @throws NODE_SECRET_MISMATCH, STATE_BEHIND, HANDOVER_REFUSED, HANDOVER_TOO_EARLY
   */
  async authorize(
    node: NodeCredentials,
    query: DiskQuery & Cancellable,
  ): Promise<DiskExport & { readonly nodeId: string }> {
    const successor = await this.#findSuccessor(node, query);
    const snapshot = this.#deps.state.snapshot();
    const group = jobOfAllocation(snapshot, successor)?.taskGroups.find(({ name }) => name === successor.taskGroup);
    if (isTerminalAllocation(successor)) throw refused('the allocation is terminal');
    if (group?.ephemeralDisk?.migrate !== true) throw refused('the group does not migrate its ephemeral disk');
    const predecessors = predecessorsOf(snapshot, successor);
    const source = predecessors.find(({ id }) => id === query.predecessorId);
    if (source === undefined) throw refused('it is not a known predecessor');
    if (!source.isReachable) throw refused('its node is down');
    if (source.isRunning) throw new SteppeError({ code: 'HANDOVER_TOO_EARLY' }, 'its tasks are still running');
    const tasks = group.tasks.map(({ name }) => name);
    return { nodeId: source.nodeId, allocId: source.id, tasks, wasSetUp: source.wasSetUp };
  }

  /**
   * Returns, by ID, the node's allocations whose disks a replacement still needs. A stale server sees them as running,
   * which counts as needed.
   * @throws NODE_SECRET_MISMATCH
   */
  demands(node: NodeCredentials, ids: readonly string[]): Readonly<Record<string, DiskDemand>> {
    const snapshot = this.#deps.state.snapshot();
    requireNodeSecret(snapshot, node.id, node.secret);
    const nowMs = this.#watch.cautiousNow();
    const demands = [...new Set(ids)].flatMap((id) => {
      const source = snapshot.get(ALLOCATIONS, id);
      if (source?.nodeId !== node.id) return [];
      const demand = diskDemandOf(snapshot, source, nowMs);
      return demand === undefined ? [] : [[id, demand] as const];
    });
    return Object.fromEntries(demands);
  }

  async #findSuccessor(
    node: NodeCredentials,
    { allocId, minIndex, signal }: { readonly allocId: string; readonly minIndex: number } & Cancellable,
  ): Promise<Allocation> {
    const { state, clock } = this.#deps;
    requireNodeSecret(state.snapshot(), node.id, node.secret);
    await awaitIndex(minIndex, () => state.index, { timeoutMs: STATE_TIMEOUT_MS, signal, clock });
    const allocation = state.snapshot().get(ALLOCATIONS, allocId);
    // Does not reveal whether another node has the allocation.
    if (allocation?.nodeId !== node.id) throw refused('the allocation is not on this node');
    return allocation;
  }
}

const refused = (message: string): SteppeError => new SteppeError({ code: 'HANDOVER_REFUSED' }, message);

/**
 * Follows the chain of replacements backwards. Returns the allocations up to the newest one that was set up, which has
 * the data, and older ones that still run; newest first.
 */
function predecessorsOf(reader: StateReader, successor: Allocation): readonly Predecessor[] {
  const found: Predecessor[] = [];
  let hasSource = false;
  let id = successor.previousAllocation;
  for (let steps = 0; id !== '' && steps < MAX_PREDECESSORS; steps += 1) {
    const allocation = reader.get(ALLOCATIONS, id);
    if (allocation === undefined || !precedes(allocation, successor)) break;
    const predecessor = describe(reader, allocation);
    if (!hasSource || predecessor.isRunning) found.push(predecessor);
    hasSource ||= predecessor.wasSetUp;
    id = allocation.previousAllocation;
  }
  return found;
}

function precedes(allocation: Allocation, { namespace, jobId, taskGroup, name }: Allocation): boolean {
  // After a reconnect, the scheduler stops one of two allocations with the same name. With another name, both stay.
  const staysBeside = !isTerminalAllocation(allocation) && allocation.name !== name;
  return (
    !staysBeside &&
    allocation.namespace === namespace &&
    allocation.jobId === jobId &&
    allocation.taskGroup === taskGroup
  );
}

function describe(reader: StateReader, allocation: Allocation): Predecessor {
  const { id, nodeId, nodeName } = allocation;
  const status = reader.get(NODES, nodeId)?.status;
  const isReachable = status === 'ready' || status === 'initializing';
  const isRunning = isReachable && hasLiveTasks(allocation);
  return { id, nodeId, nodeName, isRunning, isReachable, wasSetUp: wasSetUp(allocation) };
}

function hasLiveTasks({ clientStatus, taskStates }: Allocation): boolean {
  // An allocation fails with its first task, while the others and its poststop tasks still run.
  if (clientStatus === 'failed') return Object.values(taskStates).some(({ state }) => state !== 'dead');
  return clientStatus !== 'complete' && clientStatus !== 'lost';
}
