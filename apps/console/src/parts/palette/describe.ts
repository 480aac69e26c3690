import type { AllocationListStub, NodeListStub } from '@steppe/api';
import type { Item } from './item.js';

/** How long a restart keeps an allocation from looking healthy, milliseconds. */
const RECENT_MS = 10 * 60_000;

export const shortId = (id: string): string => id.slice(0, 8);

function statusOf(
  { ClientStatus, DesiredStatus, DeploymentStatus, TaskStates }: AllocationListStub,
  now: number,
): Item['status'] {
  if (!['running', 'pending'].includes(ClientStatus)) return { text: ClientStatus };
  if (DesiredStatus !== 'run') return { text: 'stopping', tone: 'neutral' };
  const isRestarting = Object.values(TaskStates ?? {}).some(
    ({ State, Restarts, LastRestart }) =>
      Restarts > 0 && (State === 'pending' || now - Date.parse(LastRestart ?? '') < RECENT_MS),
  );
  if (isRestarting) return { text: ClientStatus === 'running' ? 'restarted' : 'restarting', tone: 'warning' };
  return { text: DeploymentStatus?.Healthy === false ? 'unhealthy' : ClientStatus };
}

/** @param now - Unix milliseconds */
export const allocationItem = (allocation: AllocationListStub, now: number): Item => ({
  kind: 'Allocations',
  title: allocation.Name,
  details: [shortId(allocation.ID), allocation.NodeName, allocation.Namespace],
  ids: [allocation.ID],
  status: statusOf(allocation, now),
  at: allocation.CreateTime / 1e6,
  isPast: !['running', 'pending'].includes(allocation.ClientStatus),
  href: `/allocations/${allocation.ID}`,
});

export function nodeItem({ ID, Name, Address, Datacenter, Status, Drain, SchedulingEligibility }: NodeListStub): Item {
  const whileReady = Drain ? 'draining' : SchedulingEligibility === 'ineligible' ? 'ineligible' : Status;
  return {
    kind: 'Nodes',
    title: Name,
    details: [shortId(ID), Address, Datacenter],
    ids: [ID, Address],
    status: { text: Status === 'ready' ? whileReady : Status },
    isPast: Status === 'down',
    href: `/clients/${ID}`,
  };
}
