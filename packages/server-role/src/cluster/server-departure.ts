import type { AgentIdentity } from '@steppe/agent-core';
import type { Departure } from '@steppe/agent-core/internal';
import type { LeaveOutcome, LeaveRequest } from '@steppe/domain/schema/internal';
import type { Membership } from '@steppe/gossip';
import type { RegionServer, UploadReplica } from '@steppe/region/internal';
import { defineRpcMethod, rpcEndpoint, type RpcClient, type RpcContribution, type RpcEndpoint } from '@steppe/rpc';
import { sleep, type Clock } from '@steppe/runtime';
import { peerTimers, raceDeadline } from '@steppe/runtime/internal';
import type { Leadership, ServerState, StateStore } from '@steppe/state';
import { UPLOADS } from '@steppe/state/internal';
import { UploadListMissing } from '../rpc/upload-endpoints.js';
import type { RegionServers } from './region-servers.js';

/** The IDs of the servers that share the state. Only a server that reaches a quorum answers. */
const StatusServerIds = defineRpcMethod<null, readonly string[]>('Status.ServerIDs', { callers: ['server'] });

const CALL_TIMEOUT_MS = 5_000;
const CHECK_TIMEOUT_MS = 15_000;
const REMOVAL_TIMEOUT_MS = 60_000;
const POLL_MS = 250;

interface ServerDepartureDeps {
  readonly identity: Pick<AgentIdentity, 'serverId'>;
  readonly servers: Pick<RegionServers, 'list'>;
  readonly membership: Pick<Membership, 'leave'>;
  readonly leadership: Pick<Leadership, 'isLeader' | 'transfer'>;
  readonly state: Pick<StateStore, 'catchUp' | 'snapshot'>;
  readonly storage: Pick<ServerState, 'peers'>;
  readonly uploads: Pick<UploadReplica, 'listMissing'>;
  readonly rpc: Pick<RpcClient, 'call'>;
  readonly clock: Clock;
}

/**
 * Removes this server for `steppe leave`. It leaves the gossip pool, and keeps voting until the leader has removed its
 * member. The leader removes one at a time, so servers that leave together cannot break the quorum either.
 */
export class ServerDeparture implements Departure, RpcContribution {
  readonly endpoints: readonly RpcEndpoint[] = [
    rpcEndpoint(StatusServerIds, async () => (await this.#listServers()).map(({ id }) => id)),
  ];
  readonly #deps: ServerDepartureDeps;
  /** The servers that can confirm the removal, once this one has begun to leave. */
  #witnesses: readonly RegionServer[] | undefined;

  constructor(deps: ServerDepartureDeps) {
    this.#deps = deps;
  }

  async leave({ isDryRun }: LeaveRequest, signal: AbortSignal): Promise<LeaveOutcome> {
    const { identity, leadership, membership, storage } = this.#deps;
    if (this.#witnesses === undefined) {
      const others = (await this.#listServers()).filter(({ id }) => id !== identity.serverId);
      if (others.length === 0) return { status: 'last' };
      const voters = others.filter(({ isVoter }) => isVoter);
      const answers = await Promise.all(voters.map((server) => this.#fetchIds(server)));
      const working = voters.filter(({ status }, index) => status === 'alive' && answers[index] !== undefined);
      const [successor] = working;
      if (successor === undefined || (storage.peers !== undefined && 2 * working.length <= voters.length)) {
        const reasons = others
          .filter((server) => !working.includes(server))
          .map(({ name, id, isVoter }) => `${name ?? id} ${isVoter ? 'is down or leaving' : 'is not a voter yet'}`);
        return { status: 'refused', reason: reasons.join(', ') };
      }
      const behind = await this.#findBehind(working);
      if (2 * behind.length >= working.length) {
        const reasons = behind.map(({ name, id }) => `${name ?? id} has not copied all uploads yet`);
        return { status: 'failed', reason: reasons.join(', ') };
      }
      if (isDryRun) return { status: 'allowed' };
      if (leadership.isLeader) await leadership.transfer?.(successor.id);
      signal.throwIfAborted();
      this.#witnesses = working;
      await membership.leave();
    }
    // An external etcd has no member to remove.
    return storage.peers === undefined ? { status: 'left' } : this.#awaitRemoval(this.#witnesses, signal);
  }

  /** The servers that lack an upload of which this one has a copy. */
  async #findBehind(servers: readonly RegionServer[]): Promise<readonly RegionServer[]> {
    const { state, uploads, rpc } = this.#deps;
    if (state.snapshot().count(UPLOADS) === 0) return [];
    const lost = new Set(await uploads.listMissing());
    const lists = await Promise.all(
      servers.map(({ address }) =>
        rpc.call(address, UploadListMissing, null, { timeoutMs: CALL_TIMEOUT_MS }).catch(() => undefined),
      ),
    );
    return servers.filter((_, index) => lists[index]?.every((digest) => lost.has(digest)) !== true);
  }

  async #awaitRemoval(witnesses: readonly RegionServer[], signal: AbortSignal): Promise<LeaveOutcome> {
    const { identity, clock } = this.#deps;
    const deadline = clock.monotonic() + REMOVAL_TIMEOUT_MS;
    while (clock.monotonic() < deadline) {
      const lists = await Promise.all(witnesses.map((server) => this.#fetchIds(server)));
      if (lists.some((ids) => ids?.every((id) => id !== identity.serverId))) return { status: 'left' };
      await sleep(clock, POLL_MS, { signal });
    }
    return {
      status: 'failed',
      reason: 'no other server has confirmed its removal, so the region may still need its vote and its state',
    };
  }

  #listServers(): Promise<readonly RegionServer[]> {
    const { servers, state, clock } = this.#deps;
    const reason = (): Error => new Error('it reaches no quorum');
    return raceDeadline({ clock: peerTimers(clock), timeoutMs: CHECK_TIMEOUT_MS, reason }, async () => {
      await state.catchUp().catch(() => Promise.reject(reason()));
      return servers.list();
    });
  }

  /** `undefined` if the server does not work. */
  #fetchIds({ address }: RegionServer): Promise<readonly string[] | undefined> {
    return this.#deps.rpc.call(address, StatusServerIds, null, { timeoutMs: CALL_TIMEOUT_MS }).catch(() => undefined);
  }
}
