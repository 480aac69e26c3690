import type { Job, Node } from '@steppe/domain';
import type { PlacementCause } from '@steppe/domain/internal';
import { datacenterMatcher, isInPool, isReady, matchingCost } from '../placement/candidate-nodes.js';
import { causeOf, counted, listed, quoted, suggestion } from './wording.js';

/** Jobs choose the patterns and nodes the datacenters, and matching does not yield. */
const MAX_MATCHING_COST = 1_000_000;

/** Why no node is a candidate for a job; `undefined` if one is, or if it costs too much to find out. */
export function missingNodes(nodes: Iterable<Node>, job: Job): PlacementCause | undefined {
  const all = [...nodes];
  if (all.length === 0) return causeOf('nodes', 0, 'The region has no client node');
  const inPool = all.filter((node) => isInPool(node, job));
  if (inPool.length === 0) {
    const message = `Node pool ${quoted(job.nodePool)} has no nodes`;
    const pools = listed(all.map(({ nodePool }) => nodePool));
    return causeOf('pool', all.length, message, `${message}; pools with nodes: ${pools}`);
  }
  if (matchingCost(inPool, job) > MAX_MATCHING_COST) return undefined;
  const own = inPool.filter(datacenterMatcher(job));
  if (own.length > 0) return own.some(isReady) ? undefined : unavailable(own, 'No node is available');
  const datacenters = inPool.map(({ datacenter }) => datacenter);
  const message = `No node of pool ${quoted(job.nodePool)} is in datacenter ${listed(job.datacenters)}`;
  const hint = suggestion(job.datacenters[0] ?? '', datacenters);
  return causeOf('datacenter', inPool.length, message, `${message}; its nodes are in ${listed(datacenters)}${hint}`);
}

/** The nodes in a job's pool and datacenters that take no allocations; `undefined` if there are none. */
export function unavailableNodes(nodes: Iterable<Node>, job: Job): PlacementCause | undefined {
  const inPool = [...nodes].filter((node) => !isReady(node) && isInPool(node, job));
  if (matchingCost(inPool, job) > MAX_MATCHING_COST) return undefined;
  const unready = inPool.filter(datacenterMatcher(job));
  return unready.length === 0 ? undefined : unavailable(unready, 'Not considered');
}

/** Why a node that is not ready takes no allocations. */
export function unavailableState({ status, drain, schedulingEligibility }: Node): string {
  if (status !== 'ready') return status;
  if (drain !== undefined) return 'draining';
  return schedulingEligibility === 'ineligible' ? 'ineligible' : 'under disk pressure';
}

function unavailable(nodes: readonly Node[], lead: string): PlacementCause {
  const counts = new Map<string, number>();
  for (const node of nodes) {
    const state = unavailableState(node);
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  const states = [...counts].map(
    ([state, count]) => `${counted(count, 'node')} ${count === 1 ? 'is' : 'are'} ${state}`,
  );
  return causeOf('nodes', nodes.length, `${lead}: ${states.join(', ')}`);
}
