import type { Allocation, Deployment } from '@steppe/domain';
import { EVALUATIONS, JOBS, type Mutation, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, CSI_VOLUMES, DEPLOYMENTS, NODES } from '@steppe/state/internal';
import { isCanary, label } from './rows.js';

/** The effect of a mutation, in one line; `undefined` if it is of no interest. */
export function describeChange(mutation: Mutation, before: StateSnapshot, after: StateSnapshot): string | undefined {
  const [old, row] = [describeRow(mutation, before), describeRow(mutation, after)];
  if (mutation.op !== 'delete') return row === old ? undefined : row;
  return mutation.table === EVALUATIONS.name ? undefined : old && `deleted ${old.split(':')[0]}`;
}

function describeRow({ table, key }: Mutation, state: StateSnapshot): string | undefined {
  switch (table) {
    case ALLOCATIONS.name:
      return describe(state.get(ALLOCATIONS, key), describeAllocation);
    case DEPLOYMENTS.name:
      return describe(state.get(DEPLOYMENTS, key), describeDeployment);
    case JOBS.name:
      return describe(state.get(JOBS, key), ({ id, version, status }) => `job ${id}: v${version} ${status}`);
    case NODES.name:
      return describe(
        state.get(NODES, key),
        (node) => `node ${key}: ${node.status} ${node.drain ? 'draining' : node.schedulingEligibility}`,
      );
    case EVALUATIONS.name:
      return describe(state.get(EVALUATIONS, key), ({ jobId, triggeredBy, status }) =>
        status === 'pending' ? undefined : `evaluation of ${jobId}: ${triggeredBy} ${status}`,
      );
    case CSI_VOLUMES.name:
      return describe(
        state.get(CSI_VOLUMES, key),
        ({ id, isDeleting }) => `volume ${id}: ${isDeleting ? 'deleting' : 'usable'}`,
      );
    case CSI_ATTACHMENTS.name:
      return describe(
        state.get(CSI_ATTACHMENTS, key),
        ({ volumeId, nodeId, status, problem }) => `attachment of ${volumeId} to ${nodeId}: ${status} ${problem}`,
      );
    default:
      return undefined;
  }
}

const describe = <Row>(row: Row | undefined, text: (row: Row) => string | undefined): string | undefined =>
  row === undefined ? undefined : text(row);

function describeAllocation(allocation: Allocation): string {
  const { desiredStatus, clientStatus, deploymentStatus, desiredDescription, previousAllocation } = allocation;
  const facts = [
    `${desiredStatus}/${clientStatus}`,
    isCanary(allocation) && 'canary',
    deploymentStatus?.healthy !== undefined && (deploymentStatus.healthy ? 'healthy' : 'unhealthy'),
    allocation.desiredTransition?.migrate && 'migrate',
    clientStatus === 'pending' && previousAllocation && `replaces ${previousAllocation.slice(0, 4)}`,
    desiredDescription && `(${desiredDescription})`,
  ];
  return `${label(allocation)}: ${facts.filter(Boolean).join(' ')}`;
}

function describeDeployment({ jobId, jobVersion, statusDescription, taskGroups }: Deployment): string {
  const groups = Object.entries(taskGroups).map(
    ([name, group]) => `${name} ${group.healthyAllocs}/${group.desiredTotal}`,
  );
  return `deployment of ${jobId} v${jobVersion}: ${statusDescription} (${groups.join(', ')})`;
}
