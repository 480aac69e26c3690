import type { AgentHealthResponse, AgentMember, OperatorHealthReply, ServerHealth } from '@steppe/api';
import { serverConditions, shortageOf, type ServerCondition } from '@steppe/operations/conditions/internal';
import { nameOfPeer, quorumOf } from '../../data/outage/quorum.js';
import { timeOf, type Problem } from './problem.js';

/** What is known about the servers. A token may allow only some of it. */
interface ServerFacts {
  readonly autopilot?: OperatorHealthReply | undefined;
  readonly members?: readonly AgentMember[] | undefined;
  /** The health of the agent that serves the page, with the warnings about its certificates, clock and limits. */
  readonly agent?: AgentHealthResponse | undefined;
}

interface Server {
  readonly name: string;
  readonly status: 'healthy' | 'unhealthy' | 'failed' | 'alive';
  readonly cause: string;
  readonly sinceMs: number;
}

function causeOf({ kind, cause, peer }: ServerCondition, leader?: ServerHealth): string {
  if (kind !== 'lagging' || peer === undefined) return cause;
  const behind = (leader?.LastIndex ?? 0) - peer.LastIndex;
  const lag = behind > 0 ? `, and its index is ${behind.toLocaleString('en')} behind` : '';
  return `${cause}: its last contact was ${peer.LastContact.replace(/\.\d+/, '')} ago${lag}`;
}

/** Lists the servers that autopilot or gossip knows, each with the condition that the doctor's rules find. */
export function serversOf({ autopilot, members = [] }: ServerFacts): readonly Server[] {
  const peers = autopilot?.Servers ?? [];
  const leader = peers.find(({ Leader }) => Leader);
  const conditions = serverConditions(members, peers);
  const describe = (name: string, peer?: ServerHealth): Server => {
    const condition = conditions.find((each) => (peer === undefined ? each.name === name : each.peer === peer));
    if (condition === undefined)
      return { name, status: peer === undefined ? 'alive' : 'healthy', cause: '', sinceMs: 0 };
    const status = condition.kind === 'failed' || peer?.SerfStatus === 'failed' ? 'failed' : 'unhealthy';
    return {
      name,
      status,
      cause: causeOf(condition, leader),
      sinceMs: peer?.Healthy === false ? timeOf(peer.StableSince) : 0,
    };
  };
  const others = members.filter(
    ({ Name, Status }) => ['alive', 'failed'].includes(Status) && !peers.some((peer) => peer.Name === Name),
  );
  return [
    ...peers.map((peer) => describe(nameOfPeer({ ...peer, Node: peer.Name }), peer)),
    ...others.map(({ Name }) => describe(Name)),
  ];
}

const problem = (status: Problem['status'], subject: string, text: string): Problem => ({
  kind: 'server',
  key: `${subject} ${text}`,
  status,
  subject,
  href: '/servers',
  cause: text.charAt(0).toUpperCase() + text.slice(1),
  sinceMs: 0,
});

export function serverProblems(facts: ServerFacts): readonly Problem[] {
  const servers = serversOf(facts).flatMap(({ name, status, cause, sinceMs }) =>
    status === 'failed' || status === 'unhealthy' ? { ...problem(status, name, cause), sinceMs } : [],
  );
  const peers = facts.autopilot?.Servers?.map((peer) => ({ ...peer, Node: peer.Name }));
  const { total, expected } = quorumOf(facts.members ?? [], peers);
  const shortage = shortageOf(total, expected);
  const countProblems = shortage === undefined ? [] : [problem('warning', 'The region', shortage)];
  const clocks = facts.autopilot?.ClockWarnings ?? [];
  const clockProblems = clocks.map((text) => problem('warning', 'The region', text));
  const agentProblems = [facts.agent?.server, facts.agent?.client].flatMap((role) =>
    role === undefined || role.message === 'ok' || role.message.split('. ').every((text) => clocks.includes(text))
      ? []
      : { ...problem(role.ok ? 'warning' : 'unhealthy', 'This agent', role.message), href: '/agent' },
  );
  // Both roles of an agent report what they share, such as its certificate.
  return [
    ...new Map(
      [...servers, ...countProblems, ...clockProblems, ...agentProblems].map((each) => [each.key, each]),
    ).values(),
  ];
}
