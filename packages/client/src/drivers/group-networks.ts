import type { AllocatedPort } from '@steppe/domain';
import type { GroupNetwork } from './alloc-context.js';

/** The network namespace that a group needs. */
export interface GroupNetworkRequest {
  readonly allocId: string;
  readonly nodeId: string;
  /** `none`: only the loopback interface. Also for a CNI network, whose plugins the agent calls afterwards. */
  readonly mode: 'bridge' | 'none';
  /** Host name of the group; empty if the job sets none. */
  readonly hostname: string;
  /** Ports to forward, for TCP and UDP, to the same port of the group if `to` is 0. An empty `hostIp` means every address of the node. */
  readonly ports: readonly AllocatedPort[];
  /** The bridge that connects the groups of this node, to be created by the first one. */
  readonly bridge: BridgeSettings;
  /** Aborts when nobody needs the network any more, or when the agent stops. */
  readonly signal?: AbortSignal | undefined;
}

export interface BridgeSettings {
  /** Name of the interface. */
  readonly name: string;
  /** Such as `172.26.64.0/21`. */
  readonly subnet: string;
  /** Address of the node in the subnet. */
  readonly gateway: string;
}

/** Creates networks that the tasks of a group share. */
export interface GroupNetworks {
  /**
   * Creates the network of an allocation, or returns the one from before the agent restarted.
   * @param before - that network, as it was recorded
   */
  create(request: GroupNetworkRequest, before?: GroupNetwork): Promise<GroupNetwork>;
  /** Removes everything that belongs to the network, even if a part has already gone. */
  remove(allocId: string): Promise<void>;
  /** Removes orphaned networks of this node. @param known - allocations that keep theirs */
  removeOthers?(nodeId: string, known: ReadonlySet<string>): Promise<void>;
  /** Repairs what other programs have changed. Called periodically while the node has groups with their own network. */
  reconcile?(): Promise<void>;
}
