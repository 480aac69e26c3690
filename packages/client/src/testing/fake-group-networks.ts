import type { GroupNetworkRequest, GroupNetworks } from '../drivers/group-networks.js';
import type { GroupNetwork } from '../drivers/alloc-context.js';

/** Records which networks exist. */
export class FakeGroupNetworks implements GroupNetworks {
  readonly requests: GroupNetworkRequest[] = [];
  readonly existing = new Map<string, GroupNetwork>();
  /** Makes the next creation fail. */
  problem: string | undefined;
  /** Makes creations wait until they are no longer needed. */
  isSlow = false;

  async create(request: GroupNetworkRequest, before?: GroupNetwork): Promise<GroupNetwork> {
    this.requests.push(request);
    if (this.problem !== undefined) throw new Error(this.problem);
    const { allocId, mode, hostname, signal } = request;
    if (this.isSlow) {
      await new Promise((_resolve, reject) => {
        signal?.addEventListener('abort', () => reject(signal.reason));
      });
    }
    const address = mode === 'none' ? '' : `172.26.72.${this.existing.size + 2}`;
    const network = before ?? { namespace: `/run/netns/${allocId}`, address, hostname };
    this.existing.set(allocId, network);
    return network;
  }

  async remove(allocId: string): Promise<void> {
    this.existing.delete(allocId);
  }
}
