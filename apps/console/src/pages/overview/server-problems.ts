import type { AgentHealthResponse, AgentMember, OperatorHealthReply, ServerHealth } from '@steppe/api';
import { nameOfPeer } from '../../data/outage/quorum.js';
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

const FAILED = { status: 'failed', cause: 'It does not answer the other servers' } as const;

function whyUnhealthy({ SerfStatus, LastContact, LastIndex }: ServerHealth, leader?: ServerHealth): string {
  if (SerfStatus !== 'alive') return 'It still counts towards the quorum, but is not running or cannot be reached';
  const behind = (leader?.LastIndex ?? 0) - LastIndex;
  const lag = behind > 0 ? `, and its index is ${behind.toLocaleString('en')} behind` : '';
  return `Its last contact with the leader was ${LastContact.replace(/\.\d+/, '')} ago${lag}`;
}

/** Autopilot knows more, but needs a leader and forgets the failed servers that it has removed. */
export function serversOf({ autopilot, members = [] }: ServerFacts): readonly Server[] {
  const peers = autopilot?.Servers ?? [];
  const leader = peers.find(({ Leader }) => Leader);
  const failed = new Set(members.filter(({ Status }) => Status === 'failed').map(({ Name }) => Name));
  const ofPeer = (peer: ServerHealth): Server => {
    const known = {
      name: nameOfPeer({ ...peer, Node: peer.Name }),
      sinceMs: peer.Healthy ? 0 : timeOf(peer.StableSince),
    };
    if (peer.SerfStatus === 'failed' || failed.has(peer.Name)) return { ...known, ...FAILED };
    return peer.Healthy
      ? { ...known, status: 'healthy', cause: '' }
      : { ...known, status: 'unhealthy', cause: whyUnhealthy(peer, leader) };
  };
  const others = members
    .filter(({ Name, Status }) => ['alive', 'failed'].includes(Status) && !peers.some((peer) => peer.Name === Name))
    .map(
      ({ Name: name }): Server => ({
        name,
        sinceMs: 0,
        ...(failed.has(name) ? FAILED : { status: 'alive', cause: '' }),
      }),
    );
  return [...peers.map(ofPeer), ...others];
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
  const clocks = facts.autopilot?.ClockWarnings ?? [];
  const ofClocks = clocks.map((text) => problem('warning', /of server (\S+)/.exec(text)?.[1] ?? 'Leader', text));
  const ofAgent = [facts.agent?.server, facts.agent?.client].flatMap((role) =>
    role === undefined || role.message === 'ok' || role.message.split('. ').every((text) => clocks.includes(text))
      ? []
      : { ...problem(role.ok ? 'warning' : 'unhealthy', 'This agent', role.message), href: '/agent' },
  );
  // Both roles of an agent report what they share, such as its certificate.
  return [...new Map([...servers, ...ofClocks, ...ofAgent].map((each) => [each.key, each])).values()];
}
