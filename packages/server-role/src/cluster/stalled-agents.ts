import {
  AgentReportStall,
  asksForStack,
  stackReply,
  STALL_REPORT_INTERVAL_MS,
  type StalledAgents,
  type StallReport,
} from '@steppe/agent-core/internal';
import { parseServerMember, type Membership } from '@steppe/gossip';
import { apiError, Query, type Destination, type Reply } from '@steppe/http';
import type { ApiCall } from '@steppe/http/internal';
import { nodeKeyOf, rpcEndpoint, type ReverseSessions, type RpcContribution, type RpcIdentity } from '@steppe/rpc';
import type { Clock } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { Secret } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import type { ServerPeers } from './server-peers.js';

export interface StalledAgentsDeps {
  readonly region: string;
  readonly isAclEnabled: boolean;
  /** The digest of a registered node's secret. */
  readonly nodeKey: (nodeId: string) => string | undefined;
  readonly sessions: Pick<ReverseSessions, 'onDidChange'>;
  readonly membership: Pick<Membership, 'members'>;
  readonly peers: Pick<ServerPeers, 'alive'>;
  readonly clock: Clock;
}

interface Stall extends Pick<StallReport, 'stalledMs' | 'stack'> {
  readonly reportedAtMs: number;
}

/** A forwarded read that its agent has not begun to answer. */
interface Waiter {
  readonly agent: string;
  readonly sentAtMs: number;
  readonly wantsStack: boolean;
  readonly giveUp: AbortController;
}

const MAX_STALLS = 500;
const VALID_MS = 3.5 * STALL_REPORT_INTERVAL_MS;
/** A read waits this long for a stall to end. */
const READ_WAIT_MS = 4_000;
/** The reported start of a stall can be this far off. */
const SLACK_MS = 1_000;

/**
 * Tracks the agents whose stall watch has reported that they are stuck, and answers requests in their place. An agent
 * that is only slow or disconnected sends no report, and never counts as stalled.
 */
export class ReportedStalls implements StalledAgents, RpcContribution {
  readonly endpoints = [rpcEndpoint(AgentReportStall, async (report, { peer }) => this.receive(report, peer))];
  readonly #deps: StalledAgentsDeps;
  /** The stalls, by the ID of a node or the RPC address of a server. */
  readonly #stalls = new LRUCache<string, Stall>({ max: MAX_STALLS });
  readonly #waiters = new Set<Waiter>();

  constructor(deps: StalledAgentsDeps) {
    this.#deps = deps;
    // A new connection ends a node's stall, because it shows that the agent runs again, as after a restart.
    deps.sessions.onDidChange(({ nodeId, kind }) => void (kind === 'connected' && this.#stalls.delete(nodeId)));
  }

  otherServers(): readonly string[] {
    return this.#deps.peers.alive(this.#deps.region).map(({ peerAddress }) => peerAddress);
  }

  isStalled(agent: string): boolean {
    return this.#find(agent) !== undefined;
  }

  /** Returns a log field for a message about the missed heartbeats of a node, if that node is stuck. */
  causeOfSilence(nodeId: string): { readonly cause: string } | undefined {
    const stall = this.#find(nodeId);
    return stall && { cause: `the node's agent has been stalled for ${Math.round(stall.stalledMs / 1_000)}s` };
  }

  /** The address of a stalled server with this UUID or member name, even if gossip has declared it failed. */
  findServer(id: string): string | undefined {
    const address = this.#addressOf(id);
    return address !== undefined && this.isStalled(address) ? address : undefined;
  }

  /** @throws PERMISSION_DENIED unless the report has the secret of its node */
  receive({ node, stalledMs, stack, isDebugEnabled }: StallReport, peer: RpcIdentity): null {
    const { nodeKey, isAclEnabled, clock } = this.#deps;
    if (node !== null && nodeKey(node.nodeId) !== nodeKeyOf(new Secret(node.secretId)))
      throw apiError('PERMISSION_DENIED');
    const agents = [node?.nodeId, peer.role === 'server' ? this.#addressOf(peer.id) : undefined];
    const stall = { stalledMs, stack: isAclEnabled || isDebugEnabled ? stack : [], reportedAtMs: clock.monotonic() };
    for (const agent of agents) {
      if (agent === undefined) continue;
      if (stalledMs === 0) this.#stalls.delete(agent);
      else this.#note(agent, stall);
    }
    return null;
  }

  guard(call: ApiCall, to: Destination, send: (signal: AbortSignal) => Promise<Reply>): Promise<Reply> {
    const agent = this.#agentOf(call, to);
    return agent === undefined ? send(call.signal) : this.#guard(agent, call, send);
  }

  /**
   * The agent that a request is meant for. A request for the leader or for another region has none, because other
   * servers can answer it.
   */
  #agentOf({ url }: ApiCall, to: Destination): string | undefined {
    if (to.kind === 'node') return to.nodeId;
    if (to.kind !== 'server' || to.instead !== undefined || !url.includes('?')) return undefined;
    const query = new Query(url.slice(url.indexOf('?') + 1));
    // A server that only passes a request on to a node must not answer it with its own stack.
    return query.get('node_id') || query.get('client_id') || (query.get('server_id') === '' ? undefined : to.address);
  }

  async #guard(agent: string, call: ApiCall, send: (signal: AbortSignal) => Promise<Reply>): Promise<Reply> {
    const isRead = call.method === 'GET';
    const wantsStack = isRead && asksForStack(call.url);
    const known = this.#find(agent);
    // A write that has been sent may still take effect, so only one that arrives during a known stall is refused.
    if (known !== undefined && (wantsStack || !isRead)) return this.#answer(call, known, wantsStack);
    if (!isRead) return send(call.signal);
    const waiter = { agent, sentAtMs: this.#deps.clock.monotonic(), wantsStack, giveUp: new AbortController() };
    onAbort(call.signal, (reason) => waiter.giveUp.abort(reason));
    this.#waiters.add(waiter);
    try {
      return await send(waiter.giveUp.signal);
    } catch (error) {
      const stall = this.#find(agent);
      if (stall === undefined) throw error;
      return await this.#answer(call, stall, wantsStack);
    } finally {
      this.#waiters.delete(waiter);
    }
  }

  #note(agent: string, stall: Stall): void {
    this.#stalls.set(agent, stall);
    const { reportedAtMs, stalledMs } = stall;
    for (const { agent: awaited, sentAtMs, wantsStack, giveUp } of this.#waiters) {
      // A read that began before the stall keeps waiting, because it may be a long capture that is meant to show this
      // stall.
      const isOverdue = sentAtMs >= reportedAtMs - stalledMs - SLACK_MS && reportedAtMs - sentAtMs >= READ_WAIT_MS;
      if (awaited === agent && (wantsStack || isOverdue)) giveUp.abort(new Error('the agent is stalled'));
    }
  }

  #answer({ url }: ApiCall, { stalledMs, stack }: Stall, wantsStack: boolean): Promise<Reply> {
    if (!wantsStack || stack.length === 0) throw apiError('AGENT_STALLED', Math.round(stalledMs / 1_000));
    return stackReply(url, { stack, stalledMs, nowMs: this.#deps.clock.now() });
  }

  #find(agent: string): Stall | undefined {
    const stall = this.#stalls.peek(agent);
    return stall !== undefined && this.#deps.clock.monotonic() - stall.reportedAtMs < VALID_MS ? stall : undefined;
  }

  #addressOf(id: string): string | undefined {
    const { membership, region } = this.#deps;
    const servers = membership.members().map((member) => parseServerMember(member));
    return servers.find((server) => server?.region === region && [server.id, server.member.name].includes(id))
      ?.peerAddress;
  }
}
