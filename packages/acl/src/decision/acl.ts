import type { AclResource } from '../language/resource.js';

/** The task that a workload identity belongs to, as needed by variable checks. */
export interface WorkloadClaim {
  readonly namespace: string;
  /** For a dispatched or periodic child job, the id of its parent. */
  readonly jobId: string;
  /** Empty if the allocation is gone. */
  readonly group: string;
  readonly task: string;
}

/**
 * The rights of one caller: immutable, shared, and checked before state is accessed. Every check fails closed: it is true
 * only if a rule or the kind of caller allows it.
 *
 * A rule for the exact name decides, even if it grants nothing. Otherwise the matching pattern with the most literal bytes
 * decides; among equals, the last in byte order. In Steppe's own namespaces, a pattern grants only `list-jobs` and `read-job`.
 */
export interface Acl {
  /** True for management tokens, and for every caller while ACLs are off. */
  isManagement(): boolean;

  /** @param namespace - `*` checks whether any namespace allows it */
  allowNamespaceOperation(namespace: string, operation: string): boolean;
  allowNamespaceOperationAnyOf(namespace: string, operations: readonly string[]): boolean;
  /** Checks for any right at all. @param namespace - `*` checks all namespaces */
  allowNamespace(namespace: string): boolean;

  allowNodePoolOperation(pool: string, operation: string): boolean;
  allowNodePool(pool: string): boolean;
  /** Whether a search for node pools can find any. */
  allowNodePoolSearch(): boolean;

  allowHostVolumeOperation(volume: string, operation: string): boolean;
  allowHostVolume(volume: string): boolean;

  /** Checks a resource that an extension adds. */
  allowResourceOperation(resource: AclResource, name: string, capability: string): boolean;

  /** @param claim - the claim of a workload, which may read and list the variables of its own job; omit it for writes */
  allowVariableOperation(namespace: string, path: string, operation: string, claim?: WorkloadClaim): boolean;
  /** A loose check before listing; each variable is then checked individually. */
  allowVariableSearch(namespace: string): boolean;

  allowAgentRead(): boolean;
  allowAgentWrite(): boolean;
  /**
   * Runtime profiles and host data. With ACLs on, the agent level decides; with ACLs off, the agent's `enable_debug` does.
   */
  allowAgentDebug(enableDebug: boolean): boolean;
  allowNodeRead(): boolean;
  allowNodeWrite(): boolean;
  allowOperatorRead(): boolean;
  allowOperatorWrite(): boolean;
  allowOperatorOperation(capability: string): boolean;
  allowSentinelOperation(capability: string): boolean;
  allowQuotaRead(): boolean;
  allowQuotaWrite(): boolean;
  allowPluginRead(): boolean;
  allowPluginList(): boolean;

  /** Services of a namespace; every workload may read them. */
  allowServiceRead(namespace: string, isWorkload: boolean): boolean;
  /** Calls between servers. */
  allowServerOperation(): boolean;
  /** Calls from client nodes for their node pool. */
  allowClientOperation(pool: string): boolean;
}
