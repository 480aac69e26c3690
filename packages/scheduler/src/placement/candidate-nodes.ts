import type { Job, Node } from '@steppe/domain';
import { hasDiskPressure, type AllocMetric } from '@steppe/domain/internal';
import { wildcardMatcher } from '@steppe/values/internal';
import type { SchedulingState } from '../state/scheduling-state.js';
import { admitsUnderPressure, isDiskRelief } from './disk-relief.js';

/** Nodes that a job may use, with counts for the placement metrics. */
export interface CandidateNodes {
  readonly nodes: readonly Node[];
  readonly counts: Pick<AllocMetric, 'nodesInPool' | 'nodePool' | 'nodesAvailable'>;
}

/** Whether a node takes new allocations, if only those that relieve its disk. */
export const isInService = (node: Node): boolean =>
  node.status === 'ready' && node.drain === undefined && node.schedulingEligibility === 'eligible';

/** Whether a node takes new allocations of any job. */
export const isReady = (node: Node): boolean => isInService(node) && !hasDiskPressure(node);

/** Number of combinations of pool and datacenters that are cached for one list of nodes. */
const MAX_CACHED = 64;

const cached = new WeakMap<Iterable<Node>, Map<string, CandidateNodes>>();

/**
 * The nodes in the job's pool and datacenters that take its allocations. Ready nodes are cached for as long as the state
 * returns the same frozen array.
 */
export function candidateNodes(state: SchedulingState, job: Job): CandidateNodes {
  const all = state.nodes();
  if (isDiskRelief(job)) {
    const takesJob = (node: Node): boolean =>
      isReady(node) || (isInService(node) && admitsUnderPressure(node, job, state));
    return findCandidates(all, job, takesJob);
  }
  if (!Array.isArray(all) || !Object.isFrozen(all)) return findCandidates(all, job);
  let lists = cached.get(all);
  if (lists === undefined) cached.set(all, (lists = new Map()));
  const key = JSON.stringify([job.nodePool, job.datacenters]);
  let found = lists.get(key);
  if (found === undefined) {
    if (lists.size === MAX_CACHED) lists.clear();
    lists.set(key, (found = findCandidates(all, job)));
  }
  return found;
}

function findCandidates(all: Iterable<Node>, job: Job, takesJob: (node: Node) => boolean = isReady): CandidateNodes {
  const isInDatacenter = datacenterMatcher(job);
  const nodes: Node[] = [];
  const nodesAvailable: Record<string, number> = {};
  let nodesInPool = 0;
  for (const node of all) {
    if (!takesJob(node) || !isInPool(node, job)) continue;
    nodesInPool += 1;
    if (!isInDatacenter(node)) continue;
    nodesAvailable[node.datacenter] = (nodesAvailable[node.datacenter] ?? 0) + 1;
    nodes.push(node);
  }
  return { nodes, counts: { nodesInPool, nodePool: job.nodePool, nodesAvailable } };
}

/** Whether a node is in the job's pool and datacenters, ready or not. */
export function isNodeOf(node: Node, job: Job): boolean {
  return isInPool(node, job) && datacenterMatcher(job)(node);
}

interface Patterns {
  readonly names: ReadonlySet<string>;
  readonly wildcards: readonly ((text: string) => boolean)[];
}

const parsed = new WeakMap<Job['datacenters'], Patterns>();

function patternsOf({ datacenters }: Job): Patterns {
  let patterns = parsed.get(datacenters);
  if (patterns === undefined) {
    const names = new Set(datacenters);
    patterns = { names, wildcards: [...names].filter((name) => name.includes('*')).map(wildcardMatcher) };
    parsed.set(datacenters, patterns);
  }
  return patterns;
}

/** Returns a test of whether a node is in one of the job's datacenters. It matches each datacenter once. */
export function datacenterMatcher(job: Job): (node: Node) => boolean {
  const { names, wildcards } = patternsOf(job);
  const known = new Map<string, boolean>();
  return ({ datacenter }) => {
    let isIn = known.get(datacenter);
    if (isIn === undefined) {
      isIn = names.has(datacenter) || wildcards.some((matches) => matches(datacenter));
      known.set(datacenter, isIn);
    }
    return isIn;
  };
}

/** About how many characters a {@link datacenterMatcher} reads for these nodes, at worst. */
export function matchingCost(nodes: readonly Node[], job: Job): number {
  const datacenters = [...new Set(nodes.map(({ datacenter }) => datacenter))];
  return patternsOf(job).wildcards.length * datacenters.reduce((sum, { length }) => sum + length, 0);
}

export const isInPool = (node: Node, { nodePool }: Job): boolean =>
  nodePool === 'all' || nodePool === '' || node.nodePool === nodePool;
