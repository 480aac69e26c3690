import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import type { ServerRow } from './server-rows.js';

/** Whether a server is down, and gossip or the storage still counts it. */
export const isRemovable = ({ member, peerId }: ServerRow): boolean =>
  member?.Status === 'failed' || (member?.Status !== 'alive' && peerId !== undefined);

/** Removes a server that is gone for good. Only a leader can change which servers vote. */
export function ServerActions({ row, hasLeader }: { readonly row: ServerRow; readonly hasLeader: boolean }) {
  const { name, member, peerId } = row;
  const forceLeave = async (): Promise<string> => {
    await client.put('/v1/agent/force-leave', { node: name });
    return `${name} has left the gossip pool.`;
  };
  const removePeer = async (id: string): Promise<string> => {
    await client.delete('/v1/operator/raft/peer', { id });
    return `${name} is no longer a peer.`;
  };
  const effect = hasLeader ? 'Do this only if it is gone for good.' : 'This does not restore the quorum.';
  return (
    <span class="server-actions">
      {member?.Status === 'failed' ? (
        <Action
          kind="destructive"
          needs={`PUT /v1/agent/force-leave?${new URLSearchParams({ node: name }).toString()}`}
          run={forceLeave}
          consequence={`The other servers will mark ${name} as left, and stop trying to reconnect to it. ${effect}`}
        >
          Force leave
        </Action>
      ) : null}
      {hasLeader && peerId !== undefined ? (
        <Action
          kind="destructive"
          needs={`DELETE /v1/operator/raft/peer?${new URLSearchParams({ id: peerId }).toString()}`}
          run={() => removePeer(peerId)}
          consequence={`${name} will no longer store the state or count towards the quorum. ${effect}`}
        >
          Remove peer
        </Action>
      ) : null}
    </span>
  );
}
