import type { AllocationListStub, NodeListStub } from '@steppe/api';
import { nodeStatus } from '../../pages/node/node-status.js';
import { statusAt } from '../allocation-status.js';
import type { Item } from './item.js';

export const shortId = (id: string): string => id.slice(0, 8);

function statusOf(allocation: AllocationListStub, now: number): Item['status'] {
  const { label, tone } = statusAt(allocation, now);
  return { text: label, tone };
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

export function nodeItem(node: NodeListStub): Item {
  const { ID, Name, Address, Datacenter, Status } = node;
  const { status, tone } = nodeStatus(node);
  return {
    kind: 'Nodes',
    title: Name,
    details: [shortId(ID), Address, Datacenter],
    ids: [ID, Address],
    status: { text: status, tone },
    isPast: Status === 'down',
    href: `/clients/${ID}`,
  };
}
