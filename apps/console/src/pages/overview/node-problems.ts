import type { Node, NodeListStub } from '@steppe/api';
import { nodeConditions, type NodeCondition } from '@steppe/operations/conditions/internal';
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

/** The fields of a node that the list of nodes lacks. */
export type NodeDetails = Pick<Node, 'DrainStrategy' | 'Events' | 'StatusUpdatedAt'>;
type Finding = Pick<Problem, 'status' | 'cause' | 'sinceMs' | 'deadlineMs'>;

const MAX_TEXT = 160;

const withText = (lead: string, text = ''): string => (text === '' ? lead : `${lead}: ${shortened(text, MAX_TEXT)}`);

/** Shows the most important condition that the doctor's rules find, with the times and details that the node has. */
export function nodeProblem(node: NodeListStub, details?: NodeDetails): Problem | undefined {
  const [condition] = nodeConditions(node);
  if (condition === undefined) return undefined;
  return {
    kind: 'node',
    key: node.ID,
    subject: node.Name,
    href: `/clients/${node.ID}`,
    ...present(condition, node, details),
  };
}

function present(
  { kind, cause, driver = '', output }: NodeCondition,
  node: NodeListStub,
  details?: NodeDetails,
): Finding {
  const text = shortened(cause, MAX_TEXT);
  const statusSinceMs = (details?.StatusUpdatedAt ?? 0) * 1_000;
  switch (kind) {
    case 'unheard':
      return { status: kind, cause: text, sinceMs: 0 };
    case 'lost':
      return { status: node.Status === 'disconnected' ? 'disconnected' : 'down', cause: text, sinceMs: statusSinceMs };
    case 'initializing':
      return { status: kind, cause: text, sinceMs: statusSinceMs };
    case 'draining':
      return presentDrain(text, node, details);
    case 'ineligible':
      return presentIneligibility(text, node, details);
    case 'notice':
      return { status: 'unhealthy', cause: text, sinceMs: 0 };
    case 'driver':
      return { status: 'unhealthy', cause: withText(text, output), sinceMs: timeOf(node.Drivers[driver]?.UpdateTime) };
  }
}

function presentDrain(cause: string, { LastDrain }: NodeListStub, details?: NodeDetails): Finding {
  const deadlineMs = timeOf(details?.DrainStrategy?.ForceDeadline);
  const lead = details?.DrainStrategy && deadlineMs === 0 ? `${cause} without a deadline` : cause;
  return {
    status: 'draining',
    cause: withText(lead, LastDrain?.Meta?.['message']),
    sinceMs: timeOf(LastDrain?.StartedAt),
    deadlineMs: deadlineMs || undefined,
  };
}

/** Node events have Nomad's messages and no types, so the event that made the node ineligible is found by its text. */
function presentIneligibility(cause: string, { LastDrain }: NodeListStub, details?: NodeDetails): Finding {
  const event = details?.Events?.findLast(({ Message }) => /as ineligible|drain (complete|disabled)/.test(Message));
  const found = { status: 'ineligible', sinceMs: timeOf(event?.Timestamp) } as const;
  if (event === undefined) return { ...found, cause };
  return { ...found, cause: withText(event.Message, event.Subsystem === 'Drain' ? LastDrain?.Meta?.['message'] : '') };
}
