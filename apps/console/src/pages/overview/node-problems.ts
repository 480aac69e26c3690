import type { Node, NodeListStub } from '@steppe/api';
import { shortened } from '../../data/message-text.js';
import { timeOf, type Problem } from './problem.js';

export const LOST_NODES = 'Status == "down" or Status == "disconnected"';
/** Selects the nodes for which {@link nodeProblem} finds something. A draining node is ineligible. */
export const TROUBLED_NODES = [
  LOST_NODES,
  'StatusDescription != ""',
  'SchedulingEligibility == "ineligible"',
  '(any Drivers as name, driver { driver.Detected == true and driver.Healthy == false })',
].join(' or ');

/** What only the complete node has. */
export type NodeDetails = Pick<Node, 'DrainStrategy' | 'Events' | 'StatusUpdatedAt'>;
type Finding = Pick<Problem, 'status' | 'cause' | 'sinceMs' | 'deadlineMs'>;

const MAX_TEXT = 160;

const withText = (lead: string, text = ''): string => (text === '' ? lead : `${lead}: ${shortened(text, MAX_TEXT)}`);

function ofStatus(
  { Status: status, StatusDescription, Unheard }: NodeListStub,
  details?: NodeDetails,
): Finding | undefined {
  const sinceMs = (details?.StatusUpdatedAt ?? 0) * 1_000;
  if (Unheard === true) return { status: 'unheard', sinceMs: 0, cause: StatusDescription };
  if (status === 'ready') return undefined;
  if (status === 'down') return { status, sinceMs, cause: 'Its heartbeats have stopped' };
  if (status === 'disconnected') {
    return { status, sinceMs, cause: 'Its heartbeats have stopped, but its allocations may reconnect' };
  }
  return StatusDescription === '' ? undefined : { status, sinceMs, cause: withText('Not ready', StatusDescription) };
}

function ofDrain({ Drain, LastDrain }: NodeListStub, details?: NodeDetails): Finding | undefined {
  if (!Drain) return undefined;
  const deadlineMs = timeOf(details?.DrainStrategy?.ForceDeadline);
  const lead = details?.DrainStrategy && deadlineMs === 0 ? 'Drain without a deadline' : 'Drain in progress';
  return {
    status: 'draining',
    cause: withText(lead, LastDrain?.Meta?.['message']),
    sinceMs: timeOf(LastDrain?.StartedAt),
    deadlineMs: deadlineMs || undefined,
  };
}

/** A ready node under disk pressure says so in its status description. */
const ofDescription = ({ StatusDescription }: NodeListStub): Finding | undefined =>
  StatusDescription ? { status: 'unhealthy', cause: shortened(StatusDescription, MAX_TEXT), sinceMs: 0 } : undefined;

function ofDrivers({ Drivers }: NodeListStub): Finding | undefined {
  const [first, ...others] = Object.entries(Drivers ?? {}).filter(([, { Detected, Healthy }]) => Detected && !Healthy);
  if (first === undefined) return undefined;
  const [name, { HealthDescription, UpdateTime }] = first;
  const lead = `Driver ${shortened(name, 32)} ${others.length === 0 ? 'is' : `and ${others.length} more are`} unhealthy`;
  return { status: 'unhealthy', cause: withText(lead, HealthDescription), sinceMs: timeOf(UpdateTime) };
}

function ofEligibility({ SchedulingEligibility, LastDrain }: NodeListStub, details?: NodeDetails): Finding | undefined {
  if (SchedulingEligibility === 'eligible') return undefined;
  const event = details?.Events?.findLast(({ Message }) => /as ineligible|drain (complete|disabled)/.test(Message));
  const found = { status: 'ineligible', sinceMs: timeOf(event?.Timestamp) } as const;
  if (event === undefined) return { ...found, cause: 'It gets no new allocations' };
  return { ...found, cause: withText(event.Message, event.Subsystem === 'Drain' ? LastDrain?.Meta?.['message'] : '') };
}

/** The first thing that keeps a node from full service, in the order in which the servers count nodes. */
export function nodeProblem(node: NodeListStub, details?: NodeDetails): Problem | undefined {
  const found =
    ofStatus(node, details) ??
    ofDrain(node, details) ??
    ofEligibility(node, details) ??
    ofDescription(node) ??
    ofDrivers(node);
  return found && { kind: 'node', key: node.ID, subject: node.Name, href: `/clients/${node.ID}`, ...found };
}
