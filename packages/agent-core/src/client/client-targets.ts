import type { Destination, TargetQuery, TargetResolver } from '@steppe/http';
import type { AllocationQuery } from '@steppe/http/internal';

export interface ClientTargetsDeps {
  readonly nodeId: () => string;
  /** Whether an allocation is on this node. */
  readonly hasAllocation: (id: string) => boolean;
}

/** Finds targets on an agent without the server role: everything that does not concern this node goes to a server. */
export class ClientTargets implements TargetResolver {
  readonly #deps: ClientTargetsDeps;

  constructor(deps: ClientTargetsDeps) {
    this.#deps = deps;
  }

  resolve({ serverId, nodeId, unnamed }: TargetQuery): Destination {
    const own = this.#deps.nodeId();
    const named = nodeId || serverId;
    // Nomad: the local node's id is also accepted as a server id.
    const isOwn = named === '' ? unnamed === 'this-agent' : named === own;
    return isOwn ? { kind: 'here', agentId: own } : { kind: 'known-server' };
  }

  resolveAllocation({ allocationId, isPassedOn }: AllocationQuery): Destination {
    const { hasAllocation, nodeId } = this.#deps;
    // The allocation is no longer or not yet on this node; returning the request to the server would create a loop.
    return isPassedOn || hasAllocation(allocationId) ? { kind: 'here', agentId: nodeId() } : { kind: 'known-server' };
  }
}
