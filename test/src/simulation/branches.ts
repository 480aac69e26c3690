import type { Allocation, Deployment, Evaluation, Node } from '@steppe/domain';
import { hasDiskPressure, RESTART_NOTICE } from '@steppe/domain/internal';
import { EVALUATIONS, JOBS, type Mutation, type StateSnapshot } from '@steppe/state';
import {
  ALLOCATIONS,
  CSI_ATTACHMENTS,
  CSI_VOLUMES,
  DEPLOYMENTS,
  NODES,
  RESTART_SLOTS,
  VOLUME_CLAIMS,
  type CsiAttachmentRow,
} from '@steppe/state/internal';
import { awaitsPromotion, isCanary, jobIn } from './rows.js';

type Signs<Row> = readonly (readonly [branch: string, shows: (row: Row, state: StateSnapshot) => boolean])[];

const OF_ALLOCATIONS: Signs<Allocation> = [
  ['allocation preempted', ({ desiredStatus }) => desiredStatus === 'evict'],
  ['allocation migrated', ({ desiredDescription }) => desiredDescription.includes('migrated')],
  ['instance stopped for its successor', (each) => each.awaitsSuccessor === true && each.nextAllocation !== ''],
  ['successor taken back', ({ desiredDescription }) => desiredDescription.includes('drain was canceled')],
  ['allocation updated in place', ({ desiredDescription }) => desiredDescription.includes('in-place')],
  ['duplicate stopped after a reconnect', ({ desiredDescription }) => desiredDescription.includes('reconnect')],
  ['canary disconnected', (each) => isCanary(each) && each.clientStatus === 'unknown'],
  ['canary rescheduled', (each) => isCanary(each) && each.rescheduleTracker !== undefined],
  ['reschedule without a node', ({ rescheduleTracker }) => rescheduleTracker?.lastReschedule === 'no placement'],
  [
    'placed under disk pressure',
    ({ createIndex, nodeId }, state) =>
      createIndex === state.index && hasDiskPressure(state.get(NODES, nodeId) ?? { attributes: {} }),
  ],
  [
    'old version placed',
    (each, state) => each.createIndex === state.index && each.jobVersion !== jobIn(state, each.jobId)?.version,
  ],
  [
    'allocation of a waiting group replaced',
    ({ taskGroup, createIndex, jobId }, state) => {
      const job = taskGroup === 'aux' && createIndex === state.index ? jobIn(state, jobId) : undefined;
      return job !== undefined && awaitsPromotion(state, job, taskGroup);
    },
  ],
];

const OF_DEPLOYMENTS: Signs<Deployment> = [
  ['deployment promoted', ({ taskGroups }) => Object.values(taskGroups).some(({ promoted }) => promoted)],
  ['deployment reverted', ({ statusDescription }) => statusDescription.includes('- rolling back')],
  ['progress deadline missed', ({ statusDescription }) => statusDescription.includes('deadline')],
];

const OF_EVALUATIONS: Signs<Evaluation> = [
  ['blocked evaluation placed', ({ triggeredBy, status }) => triggeredBy === 'queued-allocs' && status === 'complete'],
  [
    'disconnect window expired',
    ({ triggeredBy, status }) => triggeredBy === 'max-disconnect-timeout' && status === 'complete',
  ],
  [
    'port kept for the ingress',
    ({ failedTgAllocs }) => JSON.stringify(failedTgAllocs).includes('kept for the ingress'),
  ],
  ['periodic launch', ({ triggeredBy }) => triggeredBy === 'periodic-job'],
];

const OF_ATTACHMENTS: Signs<CsiAttachmentRow> = [
  ['controller call repeated', ({ problem }) => problem.startsWith('Controller')],
  [
    'CSI volume taken from a down node',
    ({ status, nodeId }, state) => status === 'detaching' && state.get(NODES, nodeId)?.status === 'down',
  ],
];

const OF_NODES: Signs<Node> = [
  ['slow restart awaited', (node) => node.status === 'initializing' && node.statusDescription === RESTART_NOTICE],
];

const OF_DELETIONS: Readonly<Record<string, string>> = {
  [JOBS.name]: 'job deleted',
  [NODES.name]: 'node deleted',
  [DEPLOYMENTS.name]: 'deployment deleted',
  [RESTART_SLOTS.name]: 'restart slot freed',
  [CSI_ATTACHMENTS.name]: 'CSI volume detached',
  [CSI_VOLUMES.name]: 'CSI volume deleted',
};

const VOLUME_CLAIMED = 'sticky volume claimed';
export const PLAN_JUDGED = 'plan judged';
export const OUTCOME_JUDGED = 'outcome of an evaluation judged';
export const CLAIM_JUDGED = 'answer to a claim judged';
export const PLAN_REJECTED = 'plan rejected by a node';
export const UNWRITTEN_SEEN = 'decided beside an unwritten plan';
export const HINDERED = 'decided again after an unwritten plan';

/** Rare paths through the servers. A batch of seeds that misses one says nothing about it. */
export const BRANCHES: readonly string[] = [
  ...[...OF_ALLOCATIONS, ...OF_DEPLOYMENTS, ...OF_EVALUATIONS, ...OF_ATTACHMENTS, ...OF_NODES].map(
    ([branch]) => branch,
  ),
  ...Object.values(OF_DELETIONS),
  VOLUME_CLAIMED,
  PLAN_REJECTED,
  UNWRITTEN_SEEN,
  HINDERED,
  PLAN_JUDGED,
  OUTCOME_JUDGED,
  CLAIM_JUDGED,
];

/** The branches that a mutation shows to have been taken. */
export function branchesOf({ op, table, key }: Mutation, state: StateSnapshot): readonly string[] {
  const shown = <Row>(signs: Signs<Row>, row: Row | undefined): readonly string[] =>
    signs.filter(([, shows]) => row !== undefined && shows(row, state)).map(([branch]) => branch);
  if (op === 'delete') return [OF_DELETIONS[table] ?? []].flat();
  if (table === VOLUME_CLAIMS.name) return [VOLUME_CLAIMED];
  if (table === ALLOCATIONS.name) return shown(OF_ALLOCATIONS, state.get(ALLOCATIONS, key));
  if (table === NODES.name) return shown(OF_NODES, state.get(NODES, key));
  if (table === DEPLOYMENTS.name) return shown(OF_DEPLOYMENTS, state.get(DEPLOYMENTS, key));
  if (table === CSI_ATTACHMENTS.name) return shown(OF_ATTACHMENTS, state.get(CSI_ATTACHMENTS, key));
  return table === EVALUATIONS.name ? shown(OF_EVALUATIONS, state.get(EVALUATIONS, key)) : [];
}
