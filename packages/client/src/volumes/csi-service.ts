import type { NodeCredentials, NodeRegistration, Task } from '@steppe/domain';
import type { CsiCall, CsiClaimReply, CsiResult } from '@steppe/domain/csi/internal';
import type { DriverAbilities } from '../drivers/alloc-context.js';

interface ClaimQuery {
  readonly allocId: string;
  /** The label of the group's `volume` block. */
  readonly volume: string;
}

/** Claims CSI volumes from a server. Every call must settle. */
export interface CsiLink {
  claim(server: string, node: NodeCredentials, query: ClaimQuery, signal: AbortSignal): Promise<CsiClaimReply>;
}

/** The client, as its {@link CsiService} sees it. */
export interface CsiHost {
  readonly nodeId: string;
  /** May not exist yet; `undefined` on a transient node. */
  readonly directory: string | undefined;
  readonly claim: (query: ClaimQuery, signal: AbortSignal) => Promise<CsiClaimReply>;
  /** `ended` only if none of its tasks can be running. */
  readonly allocationPhase: (allocId: string) => 'active' | 'stopping' | 'ended';
  readonly abilities: (task: Task) => DriverAbilities;
  readonly onPluginsChanged: () => void;
}

/** The CSI plugins and volumes of a node, which outlive the hooks of their allocations. */
export interface CsiService {
  readonly registration: Pick<NodeRegistration, 'csiControllerPlugins' | 'csiNodePlugins'>;
  /** Called before the node registers, and before its allocations are restored. */
  start(host: CsiHost): Promise<void>;
  /** Answers a server. */
  call(call: CsiCall, signal: AbortSignal): Promise<CsiResult>;
  /** Unmounts the volumes of these allocations. Resolves when that is done, or keeps failing. */
  release(allocIds: readonly string[], signal: AbortSignal): Promise<void>;
  /** Called after the allocations have been stopped or detached. */
  stop(): Promise<void>;
}
