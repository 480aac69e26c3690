import type { NodeListStub } from '@steppe/api';
import { equals } from '../../data/filter.js';
import type { Tone } from '../../parts/label.js';

type Described = Pick<NodeListStub, 'Status' | 'Drain' | 'SchedulingEligibility' | 'Drivers' | 'LastDrain' | 'Unheard'>;

/** The most urgent first. */
export const NODE_STATUSES = [
  'down',
  'disconnected',
  'unheard',
  'draining',
  'ineligible',
  'initializing',
  'ready',
] as const;

export interface NodeStatus {
  readonly status: (typeof NODE_STATUSES)[number];
  readonly tone: Tone;
  /** A few words about the cause; empty if the status says it all. */
  readonly reason: string;
}

/** One status from a node's connection, drain, eligibility and drivers. */
export function nodeStatus(node: Described): NodeStatus {
  const { Status, Drain, SchedulingEligibility, LastDrain } = node;
  if (Status === 'down') return { status: Status, tone: 'danger', reason: 'Missed its heartbeats' };
  if (Status === 'disconnected') return { status: Status, tone: 'warning', reason: 'Missed its heartbeats' };
  if (node.Unheard === true) return { status: 'unheard', tone: 'warning', reason: 'No heartbeat to this leader' };
  if (Drain) return { status: 'draining', tone: 'warning', reason: drainMessage(node) };
  if (SchedulingEligibility === 'ineligible') {
    return {
      status: 'ineligible',
      tone: 'warning',
      reason: LastDrain?.Status === 'complete' ? 'Last drain complete' : '',
    };
  }
  if (Status === 'initializing') return { status: Status, tone: 'info', reason: '' };
  const drivers = unhealthyDrivers(node);
  if (drivers.length === 0) return { status: Status, tone: 'success', reason: '' };
  const reason = `Unhealthy driver${drivers.length === 1 ? '' : 's'}: ${drivers.join(', ')}`;
  return { status: Status, tone: 'warning', reason };
}

/** What the operator said about the latest drain. */
export const drainMessage = ({ LastDrain }: Pick<Described, 'LastDrain'>): string => LastDrain?.Meta['message'] ?? '';

/** Names of the drivers that are installed but do not work. */
export const unhealthyDrivers = ({ Drivers }: Pick<Described, 'Drivers'>): readonly string[] =>
  Object.entries(Drivers).flatMap(([name, { Detected, Healthy }]) => (Detected && !Healthy ? [name] : []));

/** Sorts the nodes that need attention first. */
export function urgencyOf(node: Described): number {
  const { status, tone } = nodeStatus(node);
  return NODE_STATUSES.indexOf(status) + Number(tone === 'success');
}

/** The filter expression for the nodes with a status. `draining` includes those that went down during their drain. */
export function statusFilter(status: string): string {
  if (status === 'unheard') return 'Unheard == true';
  if (status === 'draining') return 'Drain == true';
  if (status === 'ready' || status === 'initializing') {
    return `${equals('Status', status)} and SchedulingEligibility == "eligible"`;
  }
  return status === 'ineligible'
    ? 'SchedulingEligibility == "ineligible" and Drain == false and Status != "down" and Status != "disconnected"'
    : equals('Status', status);
}
