import type { AgentName } from './answered-by.js';
import type { Destination } from './destination.js';

/** The requested target; empty strings count as absent. */
export interface TargetQuery extends AgentName {
  readonly region: string;
  /** The target agent if no agent is named. */
  readonly unnamed: 'this-agent' | 'server' | 'leader';
}

export interface AllocationQuery {
  /** The complete id. */
  readonly allocationId: string;
  readonly region: string;
  /** Whether another agent forwarded the request because this agent can handle it or find the target. */
  readonly isPassedOn: boolean;
}

/** Finds the agent that handles a request. Replace it to route requests differently. */
export interface TargetResolver {
  /**
   * Returns synchronously if possible, because most requests are handled locally.
   * @throws REGION_UNKNOWN, SERVER_UNKNOWN, NO_LEADER, NODE_ID_LENGTH, NODE_UNKNOWN, NODE_UNREACHABLE,
   *   NODE_VERSION_UNKNOWN, NODE_RPC_UNSUPPORTED
   */
  resolve(query: TargetQuery): Destination | Promise<Destination>;
  /**
   * Expands the prefix or name of a node, or the short name of a server, of this agent's region. Without this method,
   * names are passed on as they are.
   * @throws NODE_UNKNOWN, TARGET_REFUSED if several nodes match
   */
  fullName?(name: AgentName): AgentName;
  /**
   * Finds the node of an allocation.
   * @throws ALLOC_UNKNOWN, and as {@link resolve}
   */
  resolveAllocation(query: AllocationQuery): Destination | Promise<Destination>;
  /** For the audit record of a request that is forwarded to a node; `undefined` for an unknown allocation. */
  namespaceOfAllocation?(allocationId: string): string | undefined;
}
