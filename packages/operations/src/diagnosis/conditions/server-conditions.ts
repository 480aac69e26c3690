import type { AgentMember, ServerHealth } from '@steppe/api';

/** Something that is wrong with one server. */
export interface ServerCondition {
  /** An `absent` server still counts towards the quorum, but is not running. */
  readonly kind: 'failed' | 'absent' | 'lagging';
  readonly name: string;
  readonly cause: string;
  /** Autopilot's report about the server, if it has one. */
  readonly peer: ServerHealth | undefined;
}

/** Combines gossip with autopilot, which knows more, but needs a leader and forgets the servers that it has removed. */
export function serverConditions(
  members: readonly AgentMember[],
  peers: readonly ServerHealth[],
): readonly ServerCondition[] {
  const failed = members.filter(({ Status }) => Status === 'failed').map(({ Name }) => Name);
  const unhealthy = peers.filter(({ Healthy, Name }) => !Healthy && !failed.includes(Name));
  return [
    ...failed.map(
      (name): ServerCondition => ({
        kind: 'failed',
        name,
        cause: 'It has failed',
        peer: peers.find(({ Name }) => Name === name),
      }),
    ),
    ...unhealthy.map(peerCondition),
  ];
}

function peerCondition(peer: ServerHealth): ServerCondition {
  const { Name: name, SerfStatus, Address } = peer;
  if (SerfStatus === 'alive') return { kind: 'lagging', name, cause: 'It does not keep up with the leader', peer };
  return { kind: 'absent', name, cause: `It is not running${Address ? ` at ${Address}` : ''}`, peer };
}

/** The servers' `bootstrap_expect`, or 0 if they have none. */
export const expectedOf = (servers: readonly AgentMember[]): number =>
  Math.max(0, ...servers.map(({ Tags }) => Number(Tags?.['expect']) || 0));

/** Describes a region that has fewer servers than it was set up with, as after a forced leave. */
export const shortageOf = (count: number, expected: number): string | undefined =>
  count < expected ? `It has ${count} of the ${expected} servers of bootstrap_expect` : undefined;
