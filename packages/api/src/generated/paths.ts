// Generated from the description of the API; CONTRIBUTING.md says how.

export interface ACLAuthMethod {
  Config: ACLAuthMethodConfig;
  CreateIndex: number;
  CreateTime: string;
  Default: boolean;
  Hash: string | null;
  MaxTokenTTL: string;
  ModifyIndex: number;
  ModifyTime: string;
  Name: string;
  TokenLocality: 'local' | 'global';
  TokenNameFormat: string;
  Type: 'JWT' | 'OIDC';
  /** Likely mistakes. Only in the reply to a write. */
  Warnings?: readonly string[];
}

export interface ACLAuthMethodConfig {
  AllowedRedirectURIs: readonly string[] | null;
  BoundAudiences: readonly string[] | null;
  BoundIssuer: readonly string[] | null;
  ClaimMappings: Readonly<Record<string, string>> | null;
  ClockSkewLeeway: string;
  DiscoveryCaPem: readonly string[] | null;
  ExpirationLeeway: string;
  JWKSCACert: string;
  JWKSURL: string;
  JWTValidationPubKeys: readonly string[] | null;
  ListClaimMappings: Readonly<Record<string, string>> | null;
  NotBeforeLeeway: string;
  OIDCClientAssertion: OIDCClientAssertion | null;
  OIDCClientID: string;
  OIDCClientSecret: string;
  OIDCDisableUserInfo: boolean;
  OIDCDiscoveryURL: string;
  OIDCEnablePKCE: boolean;
  OIDCScopes: readonly string[] | null;
  SigningAlgs: readonly string[] | null;
  VerboseLogging: boolean;
}

export interface ACLAuthMethodListStub {
  CreateIndex: number;
  Default: boolean;
  Hash: string;
  ModifyIndex: number;
  Name: string;
  Type: 'JWT' | 'OIDC';
}

export interface ACLAuthMethodRequest {
  Config?: {
    AllowedRedirectURIs?: readonly string[] | null;
    BoundAudiences?: readonly string[] | null;
    BoundIssuer?: readonly string[] | null;
    ClaimMappings?: Readonly<Record<string, string>> | null;
    ClockSkewLeeway?: string;
    DiscoveryCaPem?: readonly string[] | null;
    ExpirationLeeway?: string;
    JWKSCACert?: string;
    JWKSURL?: string;
    JWTValidationPubKeys?: readonly string[] | null;
    ListClaimMappings?: Readonly<Record<string, string>> | null;
    NotBeforeLeeway?: string;
    OIDCClientAssertion?: {
      Audience?: readonly string[] | null;
      ClientSecret?: string;
      ExtraHeaders?: Readonly<Record<string, string>> | null;
      KeyAlgorithm?: string;
      KeySource?: string;
      PrivateKey?: {
        KeyID?: string;
        KeyIDHeader?: string;
        PemCert?: string;
        PemCertFile?: string;
        PemKey?: string;
        PemKeyFile?: string;
      } | null;
    } | null;
    OIDCClientID?: string;
    OIDCClientSecret?: string;
    OIDCDisableUserInfo?: boolean;
    OIDCDiscoveryURL?: string;
    OIDCEnablePKCE?: boolean;
    OIDCScopes?: readonly string[] | null;
    SigningAlgs?: readonly string[] | null;
    VerboseLogging?: boolean;
  } | null;
  CreateIndex?: number;
  CreateTime?: string;
  Default?: boolean;
  Hash?: string | null;
  /** A text such as `8h`, or nanoseconds. */
  MaxTokenTTL?: string | number;
  ModifyIndex?: number;
  ModifyTime?: string;
  Name: string;
  TokenLocality?: 'local' | 'global';
  TokenNameFormat?: string;
  Type?: 'JWT' | 'OIDC';
}

export interface ACLBindingRule {
  AuthMethod: string;
  BindName: string;
  BindType: 'policy' | 'role' | 'management';
  CreateIndex: number;
  CreateTime: string;
  Description: string;
  Hash: string | null;
  ID: string;
  ModifyIndex: number;
  ModifyTime: string;
  Selector: string;
  /** Likely mistakes. Only in the reply to a write. */
  Warnings?: readonly string[];
}

export interface ACLBindingRuleListStub {
  AuthMethod: string;
  CreateIndex: number;
  Description: string;
  Hash: string | null;
  ID: string;
  ModifyIndex: number;
}

export interface ACLBindingRuleRequest {
  AuthMethod?: string;
  BindName?: string;
  BindType?: 'policy' | 'role' | 'management';
  CreateIndex?: number;
  CreateTime?: string;
  Description?: string;
  Hash?: string | null;
  /** Empty for a new rule. */
  ID?: string;
  ModifyIndex?: number;
  ModifyTime?: string;
  /** Empty to match everybody. An update without it keeps the selector. */
  Selector?: string;
}

export interface ACLExplainRequest {
  /** Arguments of `Check`. */ Args?: readonly unknown[];
  /** A check such as `NsOp`; or else `Path` must be given. */
  Check?: string;
  /** Method of the request to `Path`. Default: `GET`. */
  Method?: string;
  /** Path of the request to explain, perhaps with a query. */
  Path?: string;
  /** Texts of the policies to check. */
  Policies?: readonly string[];
  /** Id or name of the role to check. */
  Role?: string;
  /** Accessor of the token to check. Default: the anonymous token. */
  Token?: string;
}

export interface ACLExplanation {
  Allowed: boolean;
  AlsoChecks: string | null;
  Checks: readonly {
    Allowed: boolean;
    Arguments: Readonly<Record<string, unknown>>;
    Check: string;
    DecidedBy: readonly ACLRuleReference[];
    Grant: string | null;
    Hides: readonly ACLRuleReference[];
    Missing: string | null;
    Obstacles: readonly ACLRuleReference[];
    Reason: string;
  }[];
}

export interface ACLLoginRequest {
  AuthMethodName: string;
  /** A JWT. */
  LoginToken: string;
}

export interface ACLOIDCAuthURLRequest {
  AuthMethodName: string;
  /** A new random text for each login, the same in both of its requests. */
  ClientNonce: string;
  /** Where the provider sends the browser; one of `AllowedRedirectURIs`. */
  RedirectURI: string;
}

export interface ACLOIDCAuthURLResponse {
  /** The page of the provider at which the user logs in. */ AuthURL: string;
}

export interface ACLOIDCCompleteAuthRequest {
  AuthMethodName: string;
  /** A new random text for each login, the same in both of its requests. */
  ClientNonce: string;
  /** The parameter `code` of the callback. */
  Code: string;
  /** The parameter `iss` of the callback; empty if there is none. */
  Iss?: string;
  /** Where the provider sends the browser; one of `AllowedRedirectURIs`. */
  RedirectURI: string;
  /** The parameter `state` of the callback. */
  State: string;
}

export interface ACLPolicy {
  CreateIndex: number;
  Description: string;
  Hash: string | null;
  JobACL: JobACL | null;
  ModifyIndex: number;
  Name: string;
  Rules: string;
  RulesJSON: ACLPolicyRules | null;
}

export interface ACLPolicyListStub {
  CreateIndex: number;
  Description: string;
  Hash: string | null;
  JobACL: JobACL | null;
  ModifyIndex: number;
  Name: string;
}

export interface ACLPolicyRequest {
  CreateIndex?: number;
  Description?: string;
  Hash?: string | null;
  JobACL?: { Group?: string; JobID?: string; Namespace?: string; Task?: string } | null;
  ModifyIndex?: number;
  Name: string;
  /** HCL or JSON. */
  Rules?: string;
}

export interface ACLPolicyRules {
  Agent: { Policy: string } | null;
  ExtraKeysHCL: null;
  HostVolumes: readonly { Capabilities: readonly string[] | null; Name: string; Policy: string }[] | null;
  Namespaces:
    | readonly {
        Capabilities: readonly string[] | null;
        Name: string;
        Policy: string;
        Variables: { Paths: readonly { Capabilities: readonly string[] | null; PathSpec: string }[] } | null;
      }[]
    | null;
  Node: { Policy: string } | null;
  NodePools: readonly { Capabilities: readonly string[] | null; Name: string; Policy: string }[] | null;
  Operator: { Capabilities: readonly string[] | null; Policy: string } | null;
  Plugin: { Policy: string } | null;
  Quota: { Policy: string } | null;
  Raw: string;
  Sentinel: { Capabilities: readonly string[] | null; Policy: string } | null;
}

export interface ACLRole {
  CreateIndex: number;
  Description: string;
  Hash: string | null;
  ID: string;
  ModifyIndex: number;
  Name: string;
  Policies: readonly ACLRolePolicyLink[] | null;
}

export interface ACLRolePolicyLink {
  Name: string;
}

export interface ACLRoleRequest {
  CreateIndex?: number;
  Description?: string;
  Hash?: string | null;
  /** Empty for a new role. */
  ID?: string;
  ModifyIndex?: number;
  Name: string;
  Policies: readonly ACLRolePolicyLink[];
}

export interface ACLRuleReference {
  Block: string;
  Column: number;
  Line: number;
  Policy: string;
}

export interface ACLToken {
  AccessorID: string;
  CreateIndex: number;
  CreateTime: string;
  /** A duration such as `8h0m0s`; empty for none. */
  ExpirationTTL: string;
  ExpirationTime: string | null;
  Global: boolean;
  Hash: string | null;
  ModifyIndex: number;
  Name: string;
  Policies: readonly string[] | null;
  Roles: readonly ACLTokenRoleLink[] | null;
  SecretID: string;
  Type: 'client' | 'management';
}

export interface ACLTokenListStub {
  AccessorID: string;
  CreateIndex: number;
  CreateTime: string;
  ExpirationTime: string | null;
  Global: boolean;
  Hash: string | null;
  ModifyIndex: number;
  Name: string;
  Policies: readonly string[] | null;
  Roles: readonly ACLTokenRoleLink[] | null;
  Type: 'client' | 'management';
}

export interface ACLTokenRequest {
  /** Empty for a new token. */ AccessorID?: string;
  CreateIndex?: number;
  CreateTime?: string;
  /** A text such as `8h`, or nanoseconds. */
  ExpirationTTL?: string | number;
  ExpirationTime?: string | null;
  Global?: boolean;
  Hash?: string | null;
  ModifyIndex?: number;
  Name?: string;
  Policies?: readonly string[] | null;
  Roles?: readonly { ID?: string; Name?: string }[] | null;
  /** Only for a token that is imported. */
  SecretID?: string;
  Type: 'client' | 'management';
}

export interface ACLTokenRoleLink {
  ID: string;
  Name: string;
}

export interface AcceptRegionResponse {
  /** False if the node followed these servers already. */ Changed: boolean;
}

export interface Action {
  Args: readonly string[] | null;
  Command: string;
  Name: string;
}

export interface ActionInput {
  Args?: readonly string[] | null;
  Command?: string | null;
  Name?: string | null;
}

export interface Affinity {
  LTarget: string;
  Operand: string;
  RTarget: string;
  Weight: number;
}

export interface AffinityInput {
  LTarget?: string | null;
  Operand?: string | null;
  RTarget?: string | null;
  Weight?: number | null;
}

export interface AgentCertificateRenewal {
  ExpirationTime: string;
}

export interface AgentDiagnostics {
  Checks: readonly { Message: string; Name: string; OK: boolean; Role: 'client' | 'server' }[];
  Disks: readonly { AvailableBytes: number; FreeInodes: number; Inodes: number; Path: string; SizeBytes: number }[];
  Time: string;
}

export interface AgentHealth {
  message: string;
  ok: boolean;
}

export interface AgentHealthResponse {
  client?: AgentHealth;
  server?: AgentHealth;
}

export interface AgentLogLevelRequest {
  /** New level. Without it, the level of the agent applies again. */
  Level?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'off';
  /** Name of the logger. Default: all loggers. */
  Logger?: string;
  /** How long the level applies, up to `24h`. Default: `10m`. */
  TTL?: string;
}

export interface AgentLogLevels {
  Level: 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'OFF';
  Loggers: readonly { Expires: string; Level: 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'OFF'; Logger: string }[];
}

export interface AgentMember {
  Addr: string | null;
  DelegateCur: number;
  DelegateMax: number;
  DelegateMin: number;
  Name: string;
  Port: number;
  ProtocolCur: number;
  ProtocolMax: number;
  ProtocolMin: number;
  Status: 'none' | 'alive' | 'leaving' | 'left' | 'failed';
  Tags: Readonly<Record<string, string>> | null;
}

export interface AgentSchedulerWorkerConfigRequest {
  /** Job types that the workers schedule. Must include `_core`. */ enabled_schedulers: readonly string[];
  /** Number of workers, up to the number of CPUs. Default: 0. */
  num_schedulers?: number;
}

export interface AgentSchedulerWorkerConfigResponse {
  enabled_schedulers: readonly string[];
  num_schedulers: number;
  server_id: string;
}

export interface AgentSchedulerWorkerInfo {
  enabled_schedulers: readonly string[];
  id: string;
  started: string;
  status: 'Starting' | 'Started' | 'Pausing' | 'Paused' | 'Resuming' | 'Stopping' | 'Stopped';
  workload_status:
    | 'UnknownStatus'
    | 'Running'
    | 'WaitingToDequeue'
    | 'WaitingForRaft'
    | 'Scheduling'
    | 'Backoff'
    | 'Stopped'
    | 'Paused';
}

export interface AgentSchedulerWorkersInfo {
  schedulers: readonly AgentSchedulerWorkerInfo[];
  server_id: string;
}

export interface AgentSelf {
  config: Readonly<Record<string, unknown>>;
  extensions?: readonly { Module: string; Name: string; Package?: string; Version?: string }[];
  member: AgentMember;
  stats: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

export interface AllocDeploymentStatus {
  Canary: boolean;
  Healthy: boolean | null;
  ModifyIndex: number;
  Timestamp: string;
}

export interface AllocFileInfo {
  ContentType?: string;
  /** As `ls` shows it, such as `-rw-r--r--`. */
  FileMode: string;
  IsDir: boolean;
  ModTime: string;
  Name: string;
  Size: number;
}

export interface AllocNetworkStatus {
  Address: string;
  AddressIPv6: string;
  DNS: DNSConfig | null;
  InterfaceName: string;
}

export interface AllocResourceUsage {
  ResourceUsage: ResourceUsage;
  Tasks: Readonly<Record<string, TaskResourceUsage>>;
  /** Unix time in nanoseconds. */
  Timestamp: number;
}

export interface AllocState {
  Field: string;
  /** Unix time in nanoseconds. */
  Time: number;
  Value: string;
}

export interface AllocStopResponse {
  EvalID: string;
  Index: number;
}

export interface AllocatedPort {
  HostIP?: string;
  IgnoreCollision?: boolean;
  Label?: string;
  To?: number;
  Value?: number;
}

export interface AllocatedResources {
  Shared: {
    DiskMB: number;
    Networks: readonly NetworkResource[] | null;
    Ports: readonly AllocatedPort[] | null;
  } | null;
  TaskLifecycles?: Readonly<Record<string, null>>;
  Tasks: Readonly<Record<string, AllocatedTaskResources>>;
}

export interface AllocatedTaskResources {
  Cpu: { CpuShares: number; ReservedCores: readonly number[] | null };
  Devices?: null;
  Memory: { MemoryMB: number; MemoryMaxMB: number };
  Networks: readonly NetworkResource[] | null;
}

export interface Allocation {
  AllocModifyIndex?: number;
  AllocStates?: readonly AllocState[];
  AllocatedResources?: AllocatedResources;
  ClientDescription?: string;
  ClientStatus: 'pending' | 'running' | 'complete' | 'failed' | 'lost' | 'unknown';
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime?: number;
  DeploymentID?: string;
  DeploymentStatus?: AllocDeploymentStatus;
  DesiredDescription?: string;
  DesiredStatus: 'run' | 'stop' | 'evict';
  DesiredTransition?: DesiredTransition;
  EvalID: string;
  FollowupEvalID?: string;
  ID: string;
  Job?: Job;
  JobID: string;
  JobType?: string;
  JobVersion?: number;
  Metrics?: AllocationMetric;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime?: number;
  Name: string;
  Namespace: string;
  NetworkStatus?: AllocNetworkStatus;
  NextAllocation?: string;
  NodeID: string;
  NodeName?: string;
  PreemptedAllocations?: readonly string[];
  PreemptedByAllocation?: string;
  PreviousAllocation?: string;
  Problem?: AllocationProblem;
  RescheduleTracker?: RescheduleTracker;
  Resources?: TotalResources;
  SharedResources?: TotalResources;
  TaskGroup: string;
  TaskResources?: Readonly<Record<string, TotalResources>>;
  TaskStates: Readonly<Record<string, TaskState>> | null;
}

export interface AllocationListStub {
  AllocatedResources?: AllocatedResources | null;
  ClientDescription: string;
  ClientStatus: 'pending' | 'running' | 'complete' | 'failed' | 'lost' | 'unknown';
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  DeploymentStatus: AllocDeploymentStatus | null;
  DesiredDescription: string;
  DesiredStatus: 'run' | 'stop' | 'evict';
  DesiredTransition: DesiredTransition;
  EvalID: string;
  FollowupEvalID: string;
  ID: string;
  JobID: string;
  JobType: string;
  JobVersion: number;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Name: string;
  Namespace: string;
  NextAllocation: string;
  NodeID: string;
  NodeName: string;
  PreemptedAllocations: readonly string[] | null;
  PreemptedByAllocation: string;
  Problem?: AllocationProblem;
  RescheduleTracker: RescheduleTracker | null;
  TaskGroup: string;
  TaskStates: Readonly<Record<string, TaskState>> | null;
}

export interface AllocationMetric {
  /** Nanoseconds. */ AllocationTime: number;
  ClassExhausted: Readonly<Record<string, number>> | null;
  ClassFiltered: Readonly<Record<string, number>> | null;
  CoalescedFailures: number;
  ConstraintFiltered: Readonly<Record<string, number>> | null;
  DimensionExhausted: Readonly<Record<string, number>> | null;
  NodePool: string;
  NodesAvailable: Readonly<Record<string, number>> | null;
  NodesEvaluated: number;
  NodesExhausted: number;
  NodesFiltered: number;
  NodesInPool: number;
  /** `null` in Steppe. */
  QuotaExhausted: unknown;
  /** `null` in Steppe. */
  ResourcesExhausted: unknown;
  ScoreMetaData: readonly NodeScoreMeta[] | null;
  /** `null` in Steppe. */
  Scores: unknown;
}

export interface AllocationProblem {
  /** Whether the task has run, so that its output may say more. */ LogsHelp: boolean;
  Reason: string;
  Status: 'failed' | 'restarting' | 'restarted' | 'unhealthy' | 'waiting' | 'starting';
  /** Empty if the problem concerns the whole allocation. */
  Task: string;
  /** When the problem is over, unless the allocation changes before. */
  Until?: string;
}

export interface AutopilotConfiguration {
  CleanupDeadServers: boolean;
  CreateIndex: number;
  DisableUpgradeMigration: boolean;
  EnableCustomUpgrades: boolean;
  EnableRedundancyZones: boolean;
  LastContactThreshold: string;
  MaxTrailingLogs: number;
  MinQuorum: number;
  ModifyIndex: number;
  ServerStabilizationTime: string;
}

export interface AutopilotConfigurationInput {
  CleanupDeadServers?: boolean | null;
  CreateIndex?: number | null;
  DisableUpgradeMigration?: boolean | null;
  EnableCustomUpgrades?: boolean | null;
  EnableRedundancyZones?: boolean | null;
  LastContactThreshold?: number | string | null;
  MaxTrailingLogs?: number | null;
  MinQuorum?: number | null;
  ModifyIndex?: number | null;
  ServerStabilizationTime?: number | string | null;
}

export interface BackupKeys {
  CA: string;
  CAKey: string;
  CertificateTTL: string;
  DNSNamespaces: readonly string[];
  Datacenter: string;
  GossipKeys: readonly string[];
  IntroductionEnforcement: string;
  Region: string;
  SingleServer: boolean;
  StateSecret: string;
}

export interface CARotationProgress {
  /** The trusted CAs, in PEM. */ CA: string;
  Stage: 'trust' | 'issue' | 'retire' | 'done';
}

export interface CARotationRequest {
  /** The lifetime of the new CA. Default: 3650. */ Days?: number;
  /** Go on despite failed servers and federated regions. */
  Force?: boolean;
  /** The SHA-256 digest of the CA to replace. A repeated request thus starts no second rotation. */
  Replaces: string;
  Stage: 'trust' | 'issue' | 'retire' | 'done';
}

export interface CARotationStatus {
  /** The servers that have failed. */ Absent: readonly string[];
  /** The federated regions. */
  Regions: readonly string[];
  /** The SHA-256 digest of the CA to replace. A repeated request thus starts no second rotation. */
  Replaces: string;
  /** The servers that get the new key. */
  Servers: readonly string[];
  /** `done` unless a rotation is in progress. */
  Stage: 'trust' | 'issue' | 'retire' | 'done';
}

export interface CNIConfig {
  Args: Readonly<Record<string, string>> | null;
}

export interface CNIConfigInput {
  Args?: Readonly<Record<string, string>> | null;
}

export interface CSIAttachment {
  NodeID: string;
  NodeName: string;
  /** Why attaching or detaching has not finished. */
  Problem: string;
  Status: 'attaching' | 'attached' | 'detaching';
}

export interface CSIControllerInfo {
  SupportsAttachDetach: boolean;
  SupportsClone: boolean;
  SupportsCondition: boolean;
  SupportsCreateDelete: boolean;
  SupportsCreateDeleteSnapshot: boolean;
  SupportsExpand: boolean;
  SupportsGet: boolean;
  SupportsGetCapacity: boolean;
  SupportsListSnapshots: boolean;
  SupportsListVolumes: boolean;
  SupportsListVolumesAttachedNodes: boolean;
  SupportsReadOnlyAttach: boolean;
}

export interface CSIInfo {
  AllocID: string;
  ControllerInfo?: CSIControllerInfo;
  HealthDescription: string;
  Healthy: boolean;
  NodeInfo?: CSINodeInfo;
  PluginID: string;
  Provider: string;
  ProviderVersion: string;
  RequiresControllerPlugin: boolean;
  RequiresTopologies: boolean;
  UpdateTime: string;
}

export interface CSIMountOptions {
  FSType: string;
  MountFlags: readonly string[] | null;
}

export interface CSIMountOptionsInput {
  FSType?: string | null;
  MountFlags?: readonly string[] | null;
}

export interface CSINodeInfo {
  AccessibleTopology: CSITopology | null;
  ID: string;
  MaxVolumes: number;
  RequiresNodeStageVolume: boolean;
  SupportsCondition: boolean;
  SupportsExpand: boolean;
  SupportsStats: boolean;
}

export interface CSIPlugin {
  Allocations: readonly AllocationListStub[];
  /** By namespace and job ID. */
  ControllerJobs: Readonly<Record<string, Readonly<Record<string, CSIPluginJob>>>>;
  ControllerRequired: boolean;
  /** By node ID. */
  Controllers: Readonly<Record<string, CSIInfo>>;
  ControllersExpected: number;
  ControllersHealthy: number;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  ID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  /** By namespace and job ID. */
  NodeJobs: Readonly<Record<string, Readonly<Record<string, CSIPluginJob>>>>;
  /** By node ID. */
  Nodes: Readonly<Record<string, CSIInfo>>;
  NodesExpected: number;
  NodesHealthy: number;
  Provider: string;
  Version: string;
}

export interface CSIPluginJob {
  Expected: number;
  ID: string;
  Namespace: string;
}

export interface CSIPluginListStub {
  ControllerRequired: boolean;
  ControllersExpected: number;
  ControllersHealthy: number;
  CreateIndex: number;
  ID: string;
  ModifyIndex: number;
  NodesExpected: number;
  NodesHealthy: number;
  Provider: string;
}

export interface CSISnapshot {
  /** Unix time in seconds. */ CreateTime: number;
  ExternalSourceVolumeID: string;
  ID: string;
  IsReady: boolean;
  Name: string;
  Parameters: null;
  PluginID: string;
  Secrets: null;
  SizeBytes: number;
  SourceVolumeID: string;
}

export interface CSISnapshotRequest {
  Snapshots: readonly CSISnapshotSpecInput[] | null;
}

export interface CSISnapshotResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
  Snapshots: readonly CSISnapshot[];
}

export interface CSISnapshotSpecInput {
  Name?: string | null;
  Parameters?: Readonly<Record<string, string>> | null;
  PluginID?: string | null;
  Secrets?: Readonly<Record<string, string>> | null;
  SourceVolumeID?: string | null;
}

export interface CSITopology {
  Segments: Readonly<Record<string, string>>;
}

export interface CSITopologyInput {
  Segments?: Readonly<Record<string, string>> | null;
}

export interface CSITopologyRequestInput {
  Preferred?: readonly CSITopologyInput[] | null;
  Required?: readonly CSITopologyInput[] | null;
}

export interface CSIVolume {
  /** Of the current claims. */ AccessMode: string;
  Allocations: readonly AllocationListStub[];
  AttachmentMode: string;
  Attachments: readonly CSIAttachment[];
  Capacity: number;
  CloneID: string;
  Context: Readonly<Record<string, string>>;
  ControllerRequired: boolean;
  ControllersExpected: number;
  ControllersHealthy: number;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  Deleting: boolean;
  ExternalID: string;
  ID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  MountOptions: { FSType: string; MountFlags: readonly string[] | null };
  Name: string;
  Namespace: string;
  NodesExpected: number;
  NodesHealthy: number;
  Parameters: Readonly<Record<string, string>>;
  PluginID: string;
  Provider: string;
  ProviderVersion: string;
  ReadAllocs: Readonly<Record<string, null>>;
  RequestedCapabilities: readonly { AccessMode: string; AttachmentMode: string }[];
  RequestedCapacityMax: number;
  RequestedCapacityMin: number;
  RequestedTopologies: { Preferred: readonly CSITopology[] | null; Required: readonly CSITopology[] | null } | null;
  ResourceExhausted: string | null;
  Schedulable: boolean;
  Secrets: null;
  SnapshotID: string;
  Topologies: readonly CSITopology[];
  WriteAllocs: Readonly<Record<string, null>>;
}

export interface CSIVolumeExternalStub {
  CapacityBytes: number;
  CloneID: string;
  ExternalID: string;
  IsAbnormal: boolean;
  PublishedExternalNodeIDs: readonly string[] | null;
  SnapshotID: string;
  Status: string;
  VolumeContext: Readonly<Record<string, string>>;
}

export interface CSIVolumeInput {
  CloneID?: string | null;
  Context?: Readonly<Record<string, string>> | null;
  ExternalID?: string | null;
  ID?: string | null;
  MountOptions?: CSIMountOptionsInput | null;
  Name?: string | null;
  Namespace?: string | null;
  Parameters?: Readonly<Record<string, string>> | null;
  PluginID?: string | null;
  RequestedCapabilities?: readonly CapabilityInput[] | null;
  RequestedCapacityMax?: number | null;
  RequestedCapacityMin?: number | null;
  RequestedTopologies?: CSITopologyRequestInput | null;
  Secrets?: Readonly<Record<string, string>> | null;
  SnapshotID?: string | null;
}

export interface CSIVolumeListExternalResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
  Volumes: readonly CSIVolumeExternalStub[];
}

export interface CSIVolumeListStub {
  /** Of the current claims. */ AccessMode: string;
  AttachmentMode: string;
  Attachments: readonly CSIAttachment[];
  ControllerRequired: boolean;
  ControllersExpected: number;
  ControllersHealthy: number;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  CurrentReaders: number;
  CurrentWriters: number;
  Deleting: boolean;
  ExternalID: string;
  ID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Name: string;
  Namespace: string;
  NodesExpected: number;
  NodesHealthy: number;
  PluginID: string;
  Provider: string;
  ResourceExhausted: string | null;
  Schedulable: boolean;
  Topologies: readonly CSITopology[];
}

export interface CSIVolumeRequest {
  Volumes: readonly CSIVolumeInput[];
}

export interface CSIVolumeWriteResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
  Volumes: readonly CSIVolume[];
  Warnings: string;
}

export interface Capability {
  AccessMode: string;
  AttachmentMode: string;
}

export interface CapabilityInput {
  AccessMode?: string | null;
  AttachmentMode?: string | null;
}

export interface CertificateRenewal {
  /** The trusted CAs, in PEM. */ CA: string;
  Certificate: string;
}

export interface CertificateRenewalRequest {
  /** A certificate request in PEM. Only its public key is used. */ CSR: string;
  NodeID: string;
  SecretID: string;
}

export interface ChangeScript {
  Args: readonly string[] | null;
  Command: string;
  FailOnError: boolean;
  RunOnFirstRender: boolean;
  /** Nanoseconds. */
  Timeout: number;
}

export interface ChangeScriptInput {
  Args?: readonly string[] | null;
  Command?: string | null;
  FailOnError?: boolean | null;
  RunOnFirstRender?: boolean | null;
  Timeout?: number | string | null;
}

export interface CheckRestart {
  /** Nanoseconds. */ Grace: number;
  IgnoreWarnings: boolean;
  Limit: number;
}

export interface CheckRestartInput {
  Grace?: number | string | null;
  IgnoreWarnings?: boolean | null;
  Limit?: number | null;
}

export interface CheckResult {
  Check?: string;
  Group?: string;
  ID?: string;
  Mode?: string;
  Output?: string;
  Service?: string;
  Status?: string;
  StatusCode?: number;
  Task?: string;
  Timestamp?: number;
}

export interface ClientHostVolume {
  ID: string;
  Name: string;
  Path: string;
  ReadOnly: boolean;
}

export interface ClientIntroductionTokenRequest {
  /** Default: any name. */ NodeName?: string;
  /** Default: `default`. */
  NodePool?: string;
  /** Nanoseconds, or a text such as `10m`. The servers have a default and a maximum. */
  TTL?: number | string;
}

export interface ClientIntroductionTokenResponse {
  JWT: string;
}

export interface Connect {
  Gateway: Gateway | null;
  Native: boolean;
  SidecarService: SidecarService | null;
  SidecarTask: SidecarTask | null;
}

export interface ConnectExposedPath {
  ListenerPort: string;
  LocalPathPort: number;
  Path: string;
  Protocol: string;
}

export interface ConnectExposedPathInput {
  ListenerPort?: string | null;
  LocalPathPort?: number | null;
  Path?: string | null;
  Protocol?: string | null;
}

export interface ConnectInput {
  Gateway?: GatewayInput | null;
  Native?: boolean | null;
  SidecarService?: SidecarServiceInput | null;
  SidecarTask?: SidecarTaskInput | null;
}

export interface ConnectProxy {
  Config: Readonly<Record<string, unknown>> | null;
  Expose: { Paths: readonly ConnectExposedPath[] | null } | null;
  LocalServiceAddress: string;
  LocalServicePort: number;
  TransparentProxy: TransparentProxy | null;
  Upstreams: readonly ConnectUpstream[] | null;
}

export interface ConnectProxyInput {
  Config?: Readonly<Record<string, unknown>> | null;
  Expose?: { Paths?: readonly ConnectExposedPathInput[] | null } | null;
  LocalServiceAddress?: string | null;
  LocalServicePort?: number | null;
  TransparentProxy?: TransparentProxyInput | null;
  Upstreams?: readonly ConnectUpstreamInput[] | null;
}

export interface ConnectUpstream {
  Config: Readonly<Record<string, unknown>> | null;
  Datacenter: string;
  DestinationName: string;
  DestinationNamespace: string;
  DestinationPartition: string;
  DestinationPeer: string;
  DestinationType: string;
  LocalBindAddress: string;
  LocalBindPort: number;
  LocalBindSocketMode: string;
  LocalBindSocketPath: string;
  MeshGateway: { Mode: string } | null;
}

export interface ConnectUpstreamInput {
  Config?: Readonly<Record<string, unknown>> | null;
  Datacenter?: string | null;
  DestinationName?: string | null;
  DestinationNamespace?: string | null;
  DestinationPartition?: string | null;
  DestinationPeer?: string | null;
  DestinationType?: string | null;
  LocalBindAddress?: string | null;
  LocalBindPort?: number | null;
  LocalBindSocketMode?: string | null;
  LocalBindSocketPath?: string | null;
  MeshGateway?: { Mode?: string | null } | null;
}

export interface ConsoleEntry {
  Group: string;
  /** The ES module of a page, relative to `/ui/`; empty for a link. */
  Module: string;
  Name: string;
  Title: string;
  /** The target of a link; empty for a page. */
  URL: string;
}

export interface Constraint {
  LTarget: string;
  Operand: string;
  RTarget: string;
}

export interface ConstraintInput {
  LTarget?: string | null;
  Operand?: string | null;
  RTarget?: string | null;
}

export interface Consul {
  Cluster: string;
  Namespace: string;
  Partition: string;
}

export interface ConsulInput {
  Cluster?: string | null;
  Namespace?: string | null;
  Partition?: string | null;
}

export interface CpuStats {
  Measured: readonly string[];
  Percent: number;
  SystemMode: number;
  ThrottledPeriods: number;
  ThrottledTime: number;
  TotalTicks: number;
  UserMode: number;
}

export interface DNSConfig {
  Options: readonly string[] | null;
  Searches: readonly string[] | null;
  Servers: readonly string[] | null;
}

export interface DNSConfigInput {
  Options?: readonly string[] | null;
  Searches?: readonly string[] | null;
  Servers?: readonly string[] | null;
}

export interface Deployment {
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  EvalPriority: number;
  ID: string;
  IsMultiregion: boolean;
  JobCreateIndex: number;
  JobID: string;
  JobModifyIndex: number;
  JobSpecModifyIndex: number;
  JobVersion: number;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Namespace: string;
  Status:
    | 'running'
    | 'paused'
    | 'successful'
    | 'cancelled'
    | 'failed'
    | 'initializing'
    | 'pending'
    | 'blocked'
    | 'unblocking';
  StatusDescription: string;
  TaskGroups: Readonly<Record<string, DeploymentState>> | null;
}

export interface DeploymentAllocHealthRequest {
  DeploymentID: string | null;
  HealthyAllocationIDs?: readonly string[] | null;
  UnhealthyAllocationIDs?: readonly string[] | null;
}

export interface DeploymentPauseRequest {
  DeploymentID: string | null;
  Pause?: boolean | null;
}

export interface DeploymentPromoteRequest {
  All?: boolean | null;
  DeploymentID: string | null;
  Groups?: readonly string[] | null;
}

export interface DeploymentState {
  AutoPromote: boolean;
  AutoRevert: boolean;
  DesiredCanaries: number;
  DesiredTotal: number;
  HealthyAllocs: number;
  PlacedAllocs: number;
  PlacedCanaries: readonly string[] | null;
  /** Nanoseconds. */
  ProgressDeadline: number;
  Promoted: boolean;
  RequireProgressBy: string | null;
  UnhealthyAllocs: number;
}

export interface DeploymentUnblockRequest {
  DeploymentID: string | null;
}

export interface DeploymentUpdateResponse {
  DeploymentModifyIndex: number;
  EvalCreateIndex: number;
  EvalID: string;
  Index: number;
  RevertedJobVersion: number | null;
}

export interface DesiredTransition {
  ForceReschedule?: boolean | null;
  Migrate?: boolean | null;
  MigrateDisablePlacement?: null;
  NoShutdownDelay?: boolean | null;
  Reschedule?: boolean | null;
}

export interface DesiredUpdates {
  Canary: number;
  DestructiveUpdate: number;
  Disconnect: number;
  Ignore: number;
  InPlaceUpdate: number;
  Migrate: number;
  Place: number;
  Preemptions: number;
  Reconnect: number;
  RescheduleLater: number;
  RescheduleNow: number;
  Stop: number;
}

export interface DisconnectStrategy {
  /** Nanoseconds. */ LostAfter: number | null;
  Reconcile: string;
  Replace: boolean;
  /** Nanoseconds. */
  StopOnClientAfter: number | null;
}

export interface DisconnectStrategyInput {
  LostAfter?: number | string | null;
  Reconcile?: string | null;
  Replace?: boolean | null;
  StopOnClientAfter?: number | string | null;
}

export interface DrainMetadata {
  AccessorID: string;
  Meta: Readonly<Record<string, string>>;
  StartedAt: string;
  Status: 'draining' | 'complete' | 'canceled';
  UpdatedAt: string;
}

export interface DrainStrategy {
  /** Nanoseconds. */ Deadline: number;
  ForceDeadline: string;
  IgnoreSystemJobs: boolean;
  StartedAt: string;
}

export interface DriverInfo {
  Attributes: Readonly<Record<string, string>>;
  Detected: boolean;
  HealthDescription: string;
  Healthy: boolean;
  UpdateTime: string;
}

export interface Enrollment {
  ACLEnabled: boolean;
  /** The trusted CAs, in PEM. */
  CA: string;
  CAKey?: string;
  Certificate: string;
  CertificateTTL?: string;
  DNSNamespaces?: readonly string[];
  Datacenter: string;
  /** The value that the clients of the join token must have; absent for any. */
  FixedDatacenter?: string;
  GossipKeys?: readonly string[];
  IntroductionEnforcement?: string;
  /** Admits a client with this name to the pool of the join token. */
  IntroductionToken?: string;
  /** The value that the clients of the join token must have; absent for any. */
  NodeClass?: string;
  NodePool?: string;
  Region: string;
  /** Shows a client that joins again that the region knows the secret of its node. */
  RegionProof?: string;
  Role: 'server' | 'client';
  Servers: readonly EnrollmentServer[];
  SingleServer?: boolean;
  StateSecret?: string;
}

export interface EnrollmentRequest {
  Addresses?: readonly string[];
  /** A certificate request in PEM. Only its public key is used. */
  CSR: string;
  Name: string;
  /** Of a client that joins again, so that it can keep its name. */
  NodeID?: string;
  Role: 'server' | 'client';
  Token: string;
}

export interface EnrollmentServer {
  GossipAddress: string;
  Name: string;
  RPCAddress: string;
}

export interface EphemeralDisk {
  Migrate: boolean;
  SizeMB: number;
  Sticky: boolean;
}

export interface EphemeralDiskInput {
  Migrate?: boolean | null;
  SizeMB?: number | null;
  Sticky?: boolean | null;
}

export interface EvalCountResponse {
  Count: number;
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
}

export interface EvalDeleteRequest {
  EvalIDs?: readonly string[] | null;
  Filter?: string | null;
}

export interface EvalDeleteResponse {
  Count: number;
  Index: number;
}

export interface Evaluation {
  AnnotatePlan?: boolean;
  BlockedEval?: string;
  ClassEligibility?: Readonly<Record<string, boolean>>;
  CreateIndex?: number;
  /** Unix time in nanoseconds. */
  CreateTime?: number;
  DeploymentID?: string;
  EscapedComputedClass?: boolean;
  FailedTGAllocs?: Readonly<Record<string, FailedPlacement>>;
  ID: string;
  JobID: string;
  JobModifyIndex?: number;
  MissingNonNodeResources?: readonly string[];
  ModifyIndex?: number;
  /** Unix time in nanoseconds. */
  ModifyTime?: number;
  Namespace: string;
  NextEval?: string;
  NodeID?: string;
  NodeModifyIndex?: number;
  PlanAnnotations?: PlanAnnotations;
  PreviousEval?: string;
  Priority: number;
  QueuedAllocations?: Readonly<Record<string, number>>;
  QuotaLimitReached?: string;
  RelatedEvals?: readonly EvaluationStub[];
  SnapshotIndex?: number;
  Status: 'pending' | 'blocked' | 'complete' | 'failed' | 'canceled';
  StatusDescription?: string;
  TriggeredBy: string;
  Type: string;
  /** Nanoseconds. */
  Wait?: number;
  WaitUntil?: string;
}

export interface EvaluationStub {
  BlockedEval: string;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  DeploymentID: string;
  ID: string;
  JobID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Namespace: string;
  NextEval: string;
  NodeID: string;
  PreviousEval: string;
  Priority: number;
  Status: 'pending' | 'blocked' | 'complete' | 'failed' | 'canceled';
  StatusDescription: string;
  TriggeredBy: string;
  Type: string;
  WaitUntil: string;
}

export interface Event {
  FilterKeys: readonly string[] | null;
  Index: number;
  Key: string;
  Namespace: string;
  Payload: EventPayload;
  Topic:
    | 'Job'
    | 'Evaluation'
    | 'Allocation'
    | 'Deployment'
    | 'Node'
    | 'NodePool'
    | 'HostVolume'
    | 'CSIVolume'
    | 'CSIPlugin'
    | 'Service'
    | 'Variable'
    | 'ACLPolicy'
    | 'ACLRole'
    | 'ACLToken'
    | 'ACLAuthMethod'
    | 'ACLBindingRule';
  Type: string;
}

export interface EventPayload {
  ACLBindingRule?: ACLBindingRule;
  ACLPolicy?: ACLPolicy;
  ACLRole?: ACLRole;
  ACLToken?: ACLTokenListStub;
  Allocation?: Allocation;
  AuthMethod?: ACLAuthMethod;
  /** Whether the job or variable was deleted. */
  Deleted?: boolean;
  Deployment?: Deployment;
  Evaluation?: Evaluation;
  Job?: Job;
  Metadata?: VariableMetadata;
  Node?: Node;
  NodePool?: NodePool;
  Plugin?: CSIPlugin;
  Service?: ServiceRegistration;
  Volume?: HostVolume | CSIVolume;
}

export interface Events {
  Events?: readonly Event[];
  Index?: number;
}

export interface ExecStreamingInput {
  /** Total bytes of output that the caller has displayed. If sent, the agent uses it for flow control. */
  shown?: number;
  stdin?: { close?: boolean; data?: string } | null;
  tty_size?: { height?: number; width?: number } | null;
}

export interface ExecStreamingOutput {
  exited?: boolean;
  result?: { exit_code?: number };
  stderr?: { close?: boolean; data?: string };
  stdout?: { close?: boolean; data?: string };
}

export interface FailedPlacement {
  /** Nanoseconds. */ AllocationTime: number;
  Causes?: readonly PlacementCause[] | null;
  ClassExhausted: Readonly<Record<string, number>> | null;
  ClassFiltered: Readonly<Record<string, number>> | null;
  CoalescedFailures: number;
  ConstraintFiltered: Readonly<Record<string, number>> | null;
  DimensionExhausted: Readonly<Record<string, number>> | null;
  NodePool: string;
  NodesAvailable: Readonly<Record<string, number>> | null;
  NodesEvaluated: number;
  NodesExhausted: number;
  NodesFiltered: number;
  NodesInPool: number;
  /** `null` in Steppe. */
  QuotaExhausted: unknown;
  /** `null` in Steppe. */
  ResourcesExhausted: unknown;
  ScoreMetaData: readonly NodeScoreMeta[] | null;
  /** `null` in Steppe. */
  Scores: unknown;
}

export interface FieldDiff {
  Annotations: readonly string[] | null;
  Name: string;
  New: string;
  Old: string;
  Type: 'None' | 'Added' | 'Deleted' | 'Edited';
}

export interface FuzzyMatch {
  ID: string;
  /** Where the name is, from the outermost object to the innermost. */
  Scope?: readonly string[];
}

export interface FuzzySearchRequest {
  Context?: string | null;
  Namespace?: string | null;
  Text: string | null;
}

export interface FuzzySearchResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  Matches: Readonly<Record<string, readonly FuzzyMatch[] | null>>;
  NextToken: string;
  Truncations: Readonly<Record<string, boolean>>;
}

export interface Gateway {
  Ingress: { Listeners: readonly GatewayListener[] | null; TLS: GatewayTLS | null } | null;
  Mesh: {} | null;
  Proxy: GatewayProxy | null;
  Terminating: { Services: readonly GatewayLinkedService[] | null } | null;
}

export interface GatewayBindAddress {
  Address: string;
  Name: string;
  Port: number;
}

export interface GatewayBindAddressInput {
  Address?: string | null;
  Name?: string | null;
  Port?: number | null;
}

export interface GatewayHeaderModifiers {
  Add: Readonly<Record<string, string>> | null;
  Remove: readonly string[] | null;
  Set: Readonly<Record<string, string>> | null;
}

export interface GatewayHeaderModifiersInput {
  Add?: Readonly<Record<string, string>> | null;
  Remove?: readonly string[] | null;
  Set?: Readonly<Record<string, string>> | null;
}

export interface GatewayIngressService {
  Hosts: readonly string[] | null;
  MaxConcurrentRequests: number | null;
  MaxConnections: number | null;
  MaxPendingRequests: number | null;
  Name: string;
  RequestHeaders: GatewayHeaderModifiers | null;
  ResponseHeaders: GatewayHeaderModifiers | null;
  TLS: GatewayTLS | null;
}

export interface GatewayIngressServiceInput {
  Hosts?: readonly string[] | null;
  MaxConcurrentRequests?: number | null;
  MaxConnections?: number | null;
  MaxPendingRequests?: number | null;
  Name?: string | null;
  RequestHeaders?: GatewayHeaderModifiersInput | null;
  ResponseHeaders?: GatewayHeaderModifiersInput | null;
  TLS?: GatewayTLSInput | null;
}

export interface GatewayInput {
  Ingress?: { Listeners?: readonly GatewayListenerInput[] | null; TLS?: GatewayTLSInput | null } | null;
  Mesh?: {} | null;
  Proxy?: GatewayProxyInput | null;
  Terminating?: { Services?: readonly GatewayLinkedServiceInput[] | null } | null;
}

export interface GatewayLinkedService {
  CAFile: string;
  CertFile: string;
  KeyFile: string;
  Name: string;
  SNI: string;
}

export interface GatewayLinkedServiceInput {
  CAFile?: string | null;
  CertFile?: string | null;
  KeyFile?: string | null;
  Name?: string | null;
  SNI?: string | null;
}

export interface GatewayListener {
  Port: number;
  Protocol: string;
  Services: readonly GatewayIngressService[] | null;
}

export interface GatewayListenerInput {
  Port?: number | null;
  Protocol?: string | null;
  Services?: readonly GatewayIngressServiceInput[] | null;
}

export interface GatewayProxy {
  Config: Readonly<Record<string, unknown>> | null;
  /** Nanoseconds. */
  ConnectTimeout: number;
  EnvoyDNSDiscoveryType: string;
  EnvoyGatewayBindAddresses: Readonly<Record<string, GatewayBindAddress>> | null;
  EnvoyGatewayBindTaggedAddresses: boolean;
  EnvoyGatewayNoDefaultBind: boolean;
}

export interface GatewayProxyInput {
  Config?: Readonly<Record<string, unknown>> | null;
  ConnectTimeout?: number | string | null;
  EnvoyDNSDiscoveryType?: string | null;
  EnvoyGatewayBindAddresses?: Readonly<Record<string, GatewayBindAddressInput>> | null;
  EnvoyGatewayBindTaggedAddresses?: boolean | null;
  EnvoyGatewayNoDefaultBind?: boolean | null;
}

export interface GatewayTLS {
  CipherSuites: readonly string[] | null;
  Enabled: boolean;
  SDS: { CertResource: string; ClusterName: string } | null;
  TLSMaxVersion: string;
  TLSMinVersion: string;
}

export interface GatewayTLSInput {
  CipherSuites?: readonly string[] | null;
  Enabled?: boolean | null;
  SDS?: { CertResource?: string | null; ClusterName?: string | null } | null;
  TLSMaxVersion?: string | null;
  TLSMinVersion?: string | null;
}

export interface GaugeValue {
  Labels: Readonly<Record<string, string>>;
  Name: string;
  Value: number;
}

export interface GossipState {
  HealthScore: number;
  Members: readonly {
    Name: string;
    /** Nanoseconds. */
    RTT: number | null;
    Status: 'none' | 'alive' | 'leaving' | 'left' | 'failed';
    Suspicions: readonly {
      Accusers: readonly { At: string; Name: string }[];
      EndedAt: string | null;
      Incarnation: number;
      Outcome: 'pending' | 'refuted' | 'died';
      Since: string;
    }[];
  }[];
}

export interface HeldJob {
  ID: string;
  Namespace: string;
  ParameterizedJob: boolean;
  /** Its import was interrupted, so it cannot be released. */
  Partial: boolean;
  Periodic: boolean;
  Type: string;
  Version: number;
}

export interface HostCPUStats {
  CPU: string;
  Idle: number;
  System: number;
  Total: number;
  User: number;
}

export interface HostData {
  Disk: Readonly<Record<string, { DiskMB: number; UsedMB: number }>>;
  Environment: Readonly<Record<string, string>>;
  Hosts: string;
  Network: readonly Readonly<Record<string, string>>[];
  OS: string;
  ResolvConf: string;
}

export interface HostDataResponse {
  AgentID: string;
  HostData: HostData;
}

export interface HostDiskStats {
  Available: number;
  Device: string;
  InodesUsedPercent: number;
  Mountpoint: string;
  Size: number;
  Used: number;
  UsedPercent: number;
}

export interface HostMemoryStats {
  Available: number;
  Free: number;
  Total: number;
  Used: number;
}

export interface HostStats {
  AllocDirStats: HostDiskStats;
  CPU: readonly HostCPUStats[];
  CPUTicksConsumed: number;
  /** Always empty. */
  DeviceStats: readonly unknown[];
  DiskStats: readonly HostDiskStats[];
  Memory: HostMemoryStats;
  /** Unix time in nanoseconds. */
  Timestamp: number;
  /** Seconds. */
  Uptime: number;
}

export interface HostVolume {
  Allocations?: readonly AllocationListStub[];
  CapacityBytes: number;
  Constraints: readonly Constraint[] | null;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  HostPath: string;
  ID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Name: string;
  Namespace: string;
  NodeID: string;
  NodePool: string;
  Parameters: Readonly<Record<string, string>> | null;
  PluginID: string;
  RequestedCapabilities: readonly Capability[] | null;
  RequestedCapacityMaxBytes: number;
  RequestedCapacityMinBytes: number;
  State: 'pending' | 'ready' | 'unavailable';
}

export interface HostVolumeCreateResponse {
  Index: number;
  Volume: HostVolume;
  Warnings: string;
}

export interface HostVolumeInput {
  CapacityBytes?: number | null;
  Constraints?: readonly ConstraintInput[] | null;
  CreateIndex?: number | null;
  /** Unix time in nanoseconds. */
  CreateTime?: number | null;
  HostPath?: string | null;
  ID?: string | null;
  ModifyIndex?: number | null;
  /** Unix time in nanoseconds. */
  ModifyTime?: number | null;
  Name: string | null;
  Namespace?: string | null;
  NodeID?: string | null;
  NodePool?: string | null;
  Parameters?: Readonly<Record<string, string>> | null;
  PluginID?: string | null;
  RequestedCapabilities?: readonly CapabilityInput[] | null;
  RequestedCapacityMaxBytes?: number | null;
  RequestedCapacityMinBytes?: number | null;
  State?: string | null;
}

export interface HostVolumeRequest {
  Volume: HostVolumeInput;
}

export interface HostVolumeStub {
  CapacityBytes: number;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  HostPath: string;
  ID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Name: string;
  Namespace: string;
  NodeID: string;
  NodePool: string;
  PluginID: string;
  RequestedCapacityMaxBytes: number;
  RequestedCapacityMinBytes: number;
  State: 'pending' | 'ready' | 'unavailable';
}

export interface ImportRequest {
  Kind:
    | 'node-pools'
    | 'namespaces'
    | 'scheduler-configuration'
    | 'acl-policies'
    | 'acl-roles'
    | 'acl-tokens'
    | 'auth-methods'
    | 'binding-rules'
    | 'variables'
    | 'host-volumes'
    | 'jobs'
    | 'volume-claims'
    | 'csi-holds'
    | 'csi-volumes';
  /** As Nomad's API returns them. A job is an object with its `Versions`, which have the job's `Status`, their `Submissions`, and the current `Version`. A CSI volume may have a `File` with `Secrets` and `MountFlags`. A CSI hold has the volume's `Namespace` and `ID`, and the `AccessModes` in which Nomad uses it; none end it. */
  Objects: readonly unknown[];
  /** Resolve conflicts in favour of these objects, except for jobs that run. */
  Overwrite?: boolean;
}

export interface ImportResult {
  /** Identifies the object among those of its kind. */ Key: string;
  Omissions: readonly string[];
  Outcome: 'created' | 'updated' | 'unchanged' | 'conflict' | 'refused';
  /** The cause of a conflict or a refusal. */
  Reason: string;
}

export interface JSONWebKey {
  alg: string;
  e: string;
  kid: string;
  kty: string;
  n: string;
  use: string;
}

export interface JSONWebKeySet {
  keys: readonly JSONWebKey[];
}

export interface Job {
  Affinities: readonly Affinity[] | null;
  AllAtOnce: boolean;
  Constraints: readonly Constraint[] | null;
  ConsulNamespace: string;
  CreateIndex: number;
  Datacenters: readonly string[] | null;
  DispatchIdempotencyToken: string;
  Dispatched: boolean;
  ID: string;
  JobModifyIndex: number;
  Meta: Readonly<Record<string, string>> | null;
  Migrate: MigrateStrategy | null;
  ModifyIndex: number;
  Multiregion: Multiregion | null;
  Name: string;
  Namespace: string;
  NodePool: string;
  NomadTokenID: string;
  ParameterizedJob: ParameterizedJobConfig | null;
  ParentID: string;
  Payload: string | null;
  Periodic: PeriodicConfig | null;
  Priority: number;
  Region: string;
  Reschedule: ReschedulePolicy | null;
  Spreads: readonly Spread[] | null;
  Stable: boolean;
  Status: string;
  StatusDescription: string;
  Stop: boolean;
  /** Unix time in nanoseconds. */
  SubmitTime: number;
  TaskGroups: readonly TaskGroup[] | null;
  Type: string;
  UI: JobUI | null;
  Update: UpdateStrategy | null;
  VaultNamespace: string;
  Version: number;
  VersionTag: JobVersionTag | null;
}

export interface JobACL {
  Group: string;
  JobID: string;
  Namespace: string;
  Task: string;
}

export interface JobAction {
  Args: readonly string[] | null;
  Command: string;
  Name: string;
  TaskGroupName: string;
  TaskName: string;
}

export interface JobChildrenSummary {
  Dead: number;
  Pending: number;
  Running: number;
}

export interface JobCount {
  Count: number;
  Status: string;
}

export interface JobDiff {
  Fields: readonly FieldDiff[] | null;
  ID: string;
  Objects: readonly ObjectDiff[] | null;
  TaskGroups: readonly TaskGroupDiff[] | null;
  Type: 'None' | 'Added' | 'Deleted' | 'Edited';
}

export interface JobDispatchRequest {
  IdPrefixTemplate?: string | null;
  JobID?: string | null;
  Meta?: Readonly<Record<string, string>> | null;
  Payload?: string | null;
  Priority?: number | null;
}

export interface JobDispatchResponse {
  DispatchedJobID: string;
  EvalCreateIndex: number;
  EvalID: string;
  Index: number;
  JobCreateIndex: number;
}

export interface JobEvaluateRequest {
  EvalOptions?: { ForceReschedule?: boolean | null } | null;
  JobID?: string | null;
}

export interface JobHealth {
  AllocID?: string;
  ChildID?: string;
  DeploymentID?: string;
  Desired?: number;
  EvalID?: string;
  Group?: string;
  ID: string;
  /** The `Status` of the job itself. */
  JobStatus?: 'pending' | 'running' | 'dead';
  Name?: string;
  Namespace: string;
  /** Of a periodic job, in its time zone. Not in lists. */
  NextLaunch?: string;
  ParameterizedJob?: boolean;
  ParentID: string;
  Periodic?: boolean;
  Priority?: number;
  /** One line. Without read-job it is empty, and its details are absent. */
  Reason: string;
  Running?: number;
  Since?: string;
  Status: 'healthy' | 'deploying' | 'degraded' | 'failing' | 'blocked' | 'complete' | 'stopped';
  /** Unix time in nanoseconds. */
  SubmitTime?: number;
  Task?: string;
  Type: string;
  Volume?: {
    /** Of the host volume that the job waits for. Empty unless it is dynamic. */ ID: string;
    Name: string;
    /** Empty without node:read. */
    NodeID: string;
    /** Why the job cannot use that node. */
    NodeStatus: string;
  };
}

export interface JobInput {
  Affinities?: readonly AffinityInput[] | null;
  AllAtOnce?: boolean | null;
  Constraints?: readonly ConstraintInput[] | null;
  ConsulNamespace?: string | null;
  CreateIndex?: number | null;
  Datacenters?: readonly string[] | null;
  DispatchIdempotencyToken?: string | null;
  Dispatched?: boolean | null;
  ID?: string | null;
  JobModifyIndex?: number | null;
  Meta?: Readonly<Record<string, string>> | null;
  Migrate?: MigrateStrategyInput | null;
  ModifyIndex?: number | null;
  Multiregion?: MultiregionInput | null;
  Name?: string | null;
  Namespace?: string | null;
  NodePool?: string | null;
  NomadTokenID?: string | null;
  ParameterizedJob?: ParameterizedJobConfigInput | null;
  ParentID?: string | null;
  Payload?: string | null;
  Periodic?: PeriodicConfigInput | null;
  Priority?: number | null;
  Region?: string | null;
  Reschedule?: ReschedulePolicyInput | null;
  Spreads?: readonly SpreadInput[] | null;
  Stable?: boolean | null;
  Status?: string | null;
  StatusDescription?: string | null;
  Stop?: boolean | null;
  /** Unix time in nanoseconds. */
  SubmitTime?: number | null;
  TaskGroups?: readonly TaskGroupInput[] | null;
  Type?: string | null;
  UI?: JobUIInput | null;
  Update?: UpdateStrategyInput | null;
  VaultNamespace?: string | null;
  Version?: number | null;
  VersionTag?: JobVersionTagInput | null;
}

export interface JobListStub {
  CreateIndex: number;
  Datacenters: readonly string[] | null;
  ID: string;
  JobModifyIndex: number;
  JobSummary: JobSummary;
  Meta?: Readonly<Record<string, string>>;
  ModifyIndex: number;
  Multiregion: null;
  Name: string;
  Namespace: string;
  NodePool: string;
  ParameterizedJob: boolean;
  ParentID: string;
  Periodic: boolean;
  Priority: number;
  Status: 'pending' | 'running' | 'dead';
  StatusDescription: string;
  Stop: boolean;
  SubmitTime: number;
  Type: string;
  Version: number;
}

export interface JobPlanRequest {
  Diff?: boolean;
  EnforceIndex?: boolean;
  EvalPriority?: number;
  Job: JobInput;
  JobModifyIndex?: number;
  Namespace?: string;
  PreserveCounts?: boolean;
  PreserveResources?: boolean;
  Region?: string;
  Submission?: JobSubmissionInput | null;
}

export interface JobPlanResponse {
  Annotations: {
    DesiredTGUpdates: Readonly<Record<string, DesiredUpdates>>;
    PreemptedAllocs: readonly AllocationListStub[] | null;
  };
  CreatedEvals: readonly Evaluation[] | null;
  Diff: JobDiff | null;
  FailedTGAllocs: Readonly<Record<string, FailedPlacement>> | null;
  Index: number;
  JobModifyIndex: number;
  NextPeriodicLaunch: string | null;
  Warnings: string;
}

export interface JobRegisterRequest {
  EnforceIndex?: boolean;
  EvalPriority?: number;
  Job: JobInput;
  JobModifyIndex?: number;
  Namespace?: string;
  PreserveCounts?: boolean;
  PreserveResources?: boolean;
  Region?: string;
  Submission?: JobSubmissionInput | null;
}

export interface JobRegisterResponse {
  EvalCreateIndex: number;
  EvalID: string;
  Index: number;
  JobModifyIndex: number;
  KnownLeader: boolean;
  LastContact: number;
  NextToken: string;
  Warnings: string;
}

export interface JobRevertRequest {
  EnforcePriorVersion?: number | null;
  JobID?: string | null;
  JobVersion?: number | null;
}

export interface JobScaleStatusResponse {
  JobCreateIndex: number;
  JobID: string;
  JobModifyIndex: number;
  JobStopped: boolean;
  Namespace: string;
  TaskGroups: Readonly<Record<string, TaskGroupScaleStatus>>;
}

export interface JobScalingPolicy {
  CreateIndex: number;
  Enabled: boolean;
  ID: string;
  Max: number | null;
  Min: number | null;
  ModifyIndex: number;
  Policy: Readonly<Record<string, unknown>> | null;
  Target: Readonly<Record<string, string>> | null;
  Type: string;
}

export interface JobStabilityRequest {
  JobID: string | null;
  JobVersion?: number | null;
  Stable?: boolean | null;
}

export interface JobStatusesAlloc {
  ClientStatus: 'pending' | 'running' | 'complete' | 'failed' | 'lost' | 'unknown';
  DeploymentStatus: { Canary: boolean; Healthy: boolean | null };
  FollowupEvalID: string;
  Group: string;
  HasPausedTask: boolean;
  ID: string;
  JobVersion: number;
  NodeID: string;
}

export interface JobStatusesJob {
  Allocs: readonly JobStatusesAlloc[] | null;
  ChildStatuses: readonly ('pending' | 'running' | 'dead')[] | null;
  Datacenters: readonly string[] | null;
  GroupCountSum: number;
  ID: string;
  IsPack: boolean;
  LatestDeployment: JobStatusesLatestDeployment | null;
  ModifyIndex: number;
  Name: string;
  Namespace: string;
  NodePool: string;
  ParentID: string;
  Priority: number;
  Status: 'pending' | 'running' | 'dead';
  Stop: boolean;
  SubmitTime: number;
  Type: string;
  Version: number;
}

export interface JobStatusesLatestDeployment {
  AllAutoPromote: boolean;
  ID: string;
  IsActive: boolean;
  JobVersion: number;
  RequiresPromotion: boolean;
  Status:
    | 'running'
    | 'paused'
    | 'successful'
    | 'cancelled'
    | 'failed'
    | 'initializing'
    | 'pending'
    | 'blocked'
    | 'unblocking';
  StatusDescription: string;
}

export interface JobStatusesRequest {
  Jobs: readonly { ID?: string | null; Namespace?: string | null }[] | null;
}

export interface JobSubmission {
  Format: string;
  JobID: string;
  JobModifyIndex: number;
  Namespace: string;
  Source: string;
  VariableFlags: Readonly<Record<string, string>> | null;
  Variables: string;
  Version: number;
}

export interface JobSubmissionInput {
  Format?: string | null;
  Source?: string | null;
  VariableFlags?: Readonly<Record<string, string>> | null;
  Variables?: string | null;
}

export interface JobSummary {
  Children: JobChildrenSummary | null;
  CreateIndex: number;
  JobID: string;
  ModifyIndex: number;
  Namespace: string;
  Summary: Readonly<Record<string, TaskGroupSummary>>;
}

export interface JobUI {
  Description: string;
  Links: readonly { Label: string; URL: string }[] | null;
}

export interface JobUIInput {
  Description?: string | null;
  Links?: readonly { Label?: string | null; URL?: string | null }[] | null;
}

export interface JobUsage {
  CPU: Usage;
  ID: string;
  Memory: Usage;
  Namespace: string;
  /** Unix seconds. */
  Time: number;
}

export interface JobValidateResponse {
  DriverConfigValidated: boolean;
  Error: string;
  ValidationErrors: readonly string[] | null;
  Warnings: string;
}

export interface JobVersionTag {
  Description: string;
  Name: string;
  TaggedTime: number;
}

export interface JobVersionTagInput {
  Description?: string | null;
  Name?: string | null;
  TaggedTime?: number | null;
}

export interface JobVersionsResponse {
  Diffs: readonly JobDiff[] | null;
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
  Versions: readonly Job[];
}

export interface JobsParseRequest {
  Canonicalize?: boolean | null;
  JobHCL: string | null;
  Variables?: string | null;
}

export interface JoinCA {
  /** The trusted CAs, in PEM. */ CA: string;
  Region: string;
  Time: string;
  Version: string;
}

export interface JoinResponse {
  error: string;
  num_joined: number;
  warning: string;
}

export interface JoinStatus {
  /** True for a server that does not count towards the quorum yet. */ AwaitsVote: boolean;
  /** Empty unless the servers run etcd themselves. */
  EtcdClusterID: string;
  /** Empty for a ready and connected node, and for a healthy server. */
  Problem: string;
  RegionID: string;
  Servers: readonly ServerAddresses[];
}

export interface JoinToken {
  CreateTime: string;
  /** The value that the clients of the join token must have; absent for any. */
  Datacenter?: string;
  Description: string;
  ExpirationTime: string;
  ID: string;
  /** The value that the clients of the join token must have; absent for any. */
  NodeClass?: string;
  /** The pool that its clients are admitted to; empty for servers. */
  NodePool: string;
  Nodes?: readonly string[];
  RevokeTime: string | null;
  Role: 'server' | 'client';
  Status: 'active' | 'expired' | 'revoked';
}

export interface JoinTokenRequest {
  /** The value that the clients of the join token must have; absent for any. */ Datacenter?: string;
  Description?: string;
  /** The value that the clients of the join token must have; absent for any. */
  NodeClass?: string;
  /** Only for clients. Default: `default`. */
  NodePool?: string;
  Role: 'server' | 'client';
  /** A duration such as `30m`. Default: 1h for servers, 24h for clients. */
  TTL?: string;
}

export interface KeyringRequest {
  /** A key of 16, 24 or 32 bytes, in base64. */ Key?: string;
}

export interface KeyringResponse {
  Keys: Readonly<Record<string, number>>;
  Messages: Readonly<Record<string, string>>;
  NumNodes: number;
  /** Number of members that encrypt with each key. */
  PrimaryKeys?: Readonly<Record<string, number>>;
}

export interface KeyringRotateResponse {
  Index: number;
  Key: RootKeyMeta;
}

export interface LeadershipTransferResponse {
  Err: null;
  From: { Address: string; ID: string };
  Noop: boolean;
  To: { Address: string; ID: string };
}

export interface LogConfig {
  Disabled: boolean;
  Enabled: boolean | null;
  MaxFileSizeMB: number;
  MaxFiles: number;
}

export interface LogConfigInput {
  Disabled?: boolean | null;
  Enabled?: boolean | null;
  MaxFileSizeMB?: number | null;
  MaxFiles?: number | null;
}

export interface MemoryStats {
  Cache: number;
  KernelMaxUsage: number;
  KernelUsage: number;
  MappedFile?: number;
  MaxUsage: number;
  Measured: readonly string[];
  RSS: number;
  Swap: number;
  Usage: number;
}

export interface MetricsSummary {
  Counters: readonly SampledValue[];
  Gauges: readonly GaugeValue[];
  /** Always empty. */
  Points: readonly unknown[];
  /** Always empty. */
  PrecisionGauges: readonly unknown[];
  Samples: readonly SampledValue[];
  Timestamp: string;
}

export interface MigrateStrategy {
  HealthCheck: string;
  /** Nanoseconds. */
  HealthyDeadline: number;
  MaxParallel: number;
  /** Nanoseconds. */
  MinHealthyTime: number;
}

export interface MigrateStrategyInput {
  HealthCheck?: string | null;
  HealthyDeadline?: number | string | null;
  MaxParallel?: number | null;
  MinHealthyTime?: number | string | null;
}

export interface Multiregion {
  Regions: readonly MultiregionRegion[] | null;
  Strategy: { MaxParallel: number; OnFailure: string } | null;
}

export interface MultiregionInput {
  Regions?: readonly MultiregionRegionInput[] | null;
  Strategy?: { MaxParallel?: number | null; OnFailure?: string | null } | null;
}

export interface MultiregionRegion {
  Count: number;
  Datacenters: readonly string[] | null;
  Meta: Readonly<Record<string, string>> | null;
  Name: string;
  NodePool: string;
}

export interface MultiregionRegionInput {
  Count?: number | null;
  Datacenters?: readonly string[] | null;
  Meta?: Readonly<Record<string, string>> | null;
  Name?: string | null;
  NodePool?: string | null;
}

export interface NUMA {
  Affinity: string;
  Devices: readonly string[] | null;
}

export interface NUMAInput {
  Affinity?: string | null;
  Devices?: readonly string[] | null;
}

export interface Namespace {
  Capabilities: NamespaceCapabilities | null;
  /** `null` in Steppe. */
  ConsulConfiguration: unknown;
  CreateIndex: number;
  Description: string;
  Meta: Readonly<Record<string, string>> | null;
  ModifyIndex: number;
  Name: string;
  NodePoolConfiguration: NamespaceNodePools | null;
  /** `null` in Steppe. */
  Quota: unknown;
  /** `null` in Steppe. */
  VaultConfiguration: unknown;
}

export interface NamespaceCapabilities {
  DisabledNetworkModes: readonly string[] | null;
  DisabledTaskDrivers: readonly string[] | null;
  EnabledNetworkModes: readonly string[] | null;
  EnabledTaskDrivers: readonly string[] | null;
}

export interface NamespaceCapabilitiesInput {
  DisabledNetworkModes?: readonly string[] | null;
  DisabledTaskDrivers?: readonly string[] | null;
  EnabledNetworkModes?: readonly string[] | null;
  EnabledTaskDrivers?: readonly string[] | null;
}

export interface NamespaceInput {
  Capabilities?: NamespaceCapabilitiesInput | null;
  CreateIndex?: number | null;
  Description?: string | null;
  Meta?: Readonly<Record<string, string>> | null;
  ModifyIndex?: number | null;
  Name: string | null;
  NodePoolConfiguration?: NamespaceNodePoolsInput | null;
}

export interface NamespaceNodePools {
  Allowed: readonly string[] | null;
  Default: string;
  Denied: readonly string[] | null;
}

export interface NamespaceNodePoolsInput {
  Allowed?: readonly string[] | null;
  Default?: string | null;
  Denied?: readonly string[] | null;
}

export interface NetworkResource {
  CIDR?: string;
  CNI?: CNIConfig;
  DNS?: DNSConfig;
  Device?: string;
  DynamicPorts?: readonly Port[];
  Hostname?: string;
  IP?: string;
  MBits?: number;
  Mode?: string;
  ReservedPorts?: readonly Port[];
}

export interface NetworkResourceInput {
  CIDR?: string | null;
  CNI?: CNIConfigInput | null;
  DNS?: DNSConfigInput | null;
  Device?: string | null;
  DynamicPorts?: readonly PortInput[] | null;
  Hostname?: string | null;
  IP?: string | null;
  MBits?: number | null;
  Mode?: string | null;
  ReservedPorts?: readonly PortInput[] | null;
}

export interface NewJoinToken {
  /** The HTTP address of a server through which machines can join. */ Address: string;
  CreateTime: string;
  /** The value that the clients of the join token must have; absent for any. */
  Datacenter?: string;
  Description: string;
  ExpirationTime: string;
  ID: string;
  /** The value that the clients of the join token must have; absent for any. */
  NodeClass?: string;
  /** The pool that its clients are admitted to; empty for servers. */
  NodePool: string;
  RevokeTime: string | null;
  Role: 'server' | 'client';
  Status: 'active' | 'expired' | 'revoked';
  /** The text of the token, which cannot be read again. */
  Token: string;
}

export interface Node {
  Attributes: Readonly<Record<string, string>>;
  CSIControllerPlugins: Readonly<Record<string, CSIInfo>>;
  CSINodePlugins: Readonly<Record<string, CSIInfo>>;
  CgroupParent: string;
  ComputedClass: string;
  CreateIndex: number;
  Datacenter: string;
  Drain: boolean;
  DrainStrategy: DrainStrategy | null;
  Drivers: Readonly<Record<string, DriverInfo>>;
  Events: readonly NodeEvent[];
  GCVolumesOnNodeGC: boolean;
  HTTPAddr: string;
  HostNetworks: Readonly<
    Record<string, { CIDR: string; Interface: string; Name: string; ReservedPorts: string }>
  > | null;
  HostVolumes: Readonly<Record<string, ClientHostVolume>> | null;
  ID: string;
  IdentitySigningKeyID: string;
  JoinTokenID?: string;
  LastAllocUpdateIndex: number;
  LastDrain: DrainMetadata | null;
  LastMissedHeartbeatIndex: number;
  Links: Readonly<Record<string, string>>;
  Meta: Readonly<Record<string, string>>;
  ModifyIndex: number;
  Name: string;
  NodeClass: string;
  NodeMaxAllocs: number;
  NodePool: string;
  NodeResources: NodeResources;
  Reserved: { CPU: number; DiskMB: number; MemoryMB: number };
  ReservedResources: NodeReservedResources;
  Resources: { CPU: number; DiskMB: number; MemoryMB: number };
  SchedulingEligibility: 'eligible' | 'ineligible';
  SecretID: string;
  Status: 'initializing' | 'ready' | 'down' | 'disconnected';
  StatusDescription: string;
  /** Unix time in seconds. */
  StatusUpdatedAt: number;
  TLSEnabled: boolean;
  /** Set if the node is `ready`, but its first heartbeat to this leader is overdue. */
  Unheard?: boolean;
}

export interface NodeChange {
  EvalCreateIndex: number;
  EvalIDs: readonly string[] | null;
  Index: number;
  NodeModifyIndex: number;
}

export interface NodeCount {
  Count: number;
  /** The first of these that applies. An `unhealthy` node has an unhealthy driver or disk pressure, or is `Unheard`. */
  Status: 'down' | 'disconnected' | 'initializing' | 'draining' | 'ineligible' | 'unhealthy' | 'ready';
}

export interface NodeDrainRequest {
  DrainSpec?: {
    /** Nanoseconds, or a text such as `1h`. 0: no limit. Negative: at once. */ Deadline?: number | string;
    IgnoreSystemJobs?: boolean;
  } | null;
  MarkEligible?: boolean;
  Meta?: Readonly<Record<string, string>> | null;
  NodeID?: string;
}

export interface NodeEligibilityRequest {
  Eligibility: 'eligible' | 'ineligible';
  NodeID?: string;
}

export interface NodeEvent {
  CreateIndex: number;
  Details: Readonly<Record<string, string>> | null;
  Message: string;
  Subsystem: string;
  Timestamp: string;
}

export interface NodeEviction {
  ACLEnabled: boolean;
  /** If not, all join tokens that could have admitted the node are revoked. */
  AdmissionKnown: boolean;
  Certificate: 'revoked' | 'shared' | 'server' | 'unknown';
  CertificateSharedWith: readonly string[];
  EvictTime: string;
  Exposures: readonly NodeExposure[];
  /** Those that the caller may not see. */
  HiddenExposures: number;
  Name: string;
  NodeID: string;
  /** Those beyond the size limit. */
  OmittedExposures: number;
  RevokedJoinTokens: readonly string[];
  StrictIntroductions: boolean;
}

export interface NodeExposure {
  Kind: 'variable' | 'vault-role' | 'secret' | 'identity' | 'acl-policy' | 'consul' | 'volume' | 'job';
  Name: string;
  Namespace: string;
}

export interface NodeIdentityRenewRequest {
  /** Used without `node_id`. */ NodeID?: string;
}

export interface NodeIdentityResponse {
  Claims: {
    aud: string;
    /** Unix time in seconds. */
    exp: number;
    /** Unix time in seconds. */
    iat: number;
    jti: string;
    /** Unix time in seconds. */
    nbf: number;
    nomad_node_class?: string;
    nomad_node_datacenter: string;
    nomad_node_id: string;
    nomad_node_pool: string;
    sub: string;
  };
}

export interface NodeListStub {
  Address: string;
  Attributes: Readonly<Record<string, string>> | null;
  CreateIndex: number;
  Datacenter: string;
  Drain: boolean;
  Drivers: Readonly<Record<string, DriverInfo>>;
  HostVolumes: Readonly<Record<string, ClientHostVolume>> | null;
  ID: string;
  LastDrain: DrainMetadata | null;
  ModifyIndex: number;
  Name: string;
  NodeClass: string;
  NodePool: string;
  NodeResources: NodeResources | null;
  ReservedResources: NodeReservedResources | null;
  SchedulingEligibility: 'eligible' | 'ineligible';
  Status: 'initializing' | 'ready' | 'down' | 'disconnected';
  StatusDescription: string;
  /** Set if the node is `ready`, but its first heartbeat to this leader is overdue. */
  Unheard?: boolean;
  Version: string;
}

export interface NodeMetaApplyRequest {
  Meta?: Readonly<Record<string, string | null>> | null;
  /** Used without `node_id`. */
  NodeID?: string;
}

export interface NodeMetaResponse {
  Dynamic: Readonly<Record<string, string | null>>;
  Meta: Readonly<Record<string, string>>;
  Static: Readonly<Record<string, string>>;
}

export interface NodePool {
  CreateIndex: number;
  Description: string;
  Meta: Readonly<Record<string, string>> | null;
  ModifyIndex: number;
  Name: string;
  /** Nanoseconds. */
  NodeIdentityTTL: number;
  SchedulerConfiguration: NodePoolSchedulerConfiguration | null;
}

export interface NodePoolInput {
  CreateIndex?: number | null;
  Description?: string | null;
  Meta?: Readonly<Record<string, string>> | null;
  ModifyIndex?: number | null;
  Name: string | null;
  NodeIdentityTTL?: number | string | null;
  SchedulerConfiguration?: NodePoolSchedulerConfigurationInput | null;
}

export interface NodePoolSchedulerConfiguration {
  MemoryOversubscriptionEnabled: boolean | null;
  SchedulerAlgorithm: string;
}

export interface NodePoolSchedulerConfigurationInput {
  MemoryOversubscriptionEnabled?: boolean | null;
  SchedulerAlgorithm?: string | null;
}

export interface NodeReservedResources {
  Cpu: { CpuShares: number; ReservedCpuCores: readonly number[] | null };
  Disk: { DiskMB: number };
  Memory: { MemoryMB: number };
  Networks: { ReservedHostPorts: string };
}

export interface NodeResources {
  Cpu: { CpuShares: number; ReservableCpuCores: readonly number[]; TotalCpuCores: number };
  Devices: null;
  Disk: { DiskMB: number };
  MaxDynamicPort: number;
  Memory: { MemoryMB: number };
  MinDynamicPort: number;
  Networks: readonly { CIDR?: string; Device?: string; IP?: string; MBits?: number; Mode: string }[];
  NodeNetworks: readonly {
    Addresses:
      | readonly { Address: string; Alias: string; Family: string; Gateway: string; ReservedPorts: string }[]
      | null;
    Device: string;
    MacAddress: string;
    Mode: string;
    Speed: number;
  }[];
  Processors: {
    Topology: {
      Cores: readonly {
        BaseSpeed: number;
        Disable: boolean;
        Grade: boolean;
        GuessSpeed: number;
        ID: number;
        MaxSpeed: number;
        NodeID: number;
        SocketID: number;
      }[];
      Distances: null;
      Nodes: readonly number[];
      OverrideTotalCompute: number;
      OverrideWitholdCompute: number;
    };
  };
}

export interface NodeScoreMeta {
  NodeID: string;
  NormScore: number;
  Scores: Readonly<Record<string, number>> | null;
}

export interface NodeUsage {
  CPU: Usage;
  ID: string;
  Memory: Usage;
  /** Unix seconds. */
  Time: number;
}

export interface OIDCClientAssertion {
  Audience: readonly string[] | null;
  ClientSecret: string;
  ExtraHeaders: Readonly<Record<string, string>> | null;
  KeyAlgorithm: string;
  KeySource: string;
  PrivateKey: OIDCClientAssertionKey | null;
}

export interface OIDCClientAssertionKey {
  KeyID: string;
  KeyIDHeader: string;
  PemCert: string;
  PemCertFile: string;
  PemKey: string;
  PemKeyFile: string;
}

export interface OIDCDiscoveryConfig {
  id_token_signing_alg_values_supported: readonly string[];
  issuer: string;
  jwks_uri: string;
  response_types_supported: readonly string[];
  subject_types_supported: readonly string[];
}

export interface ObjectDiff {
  Fields: readonly FieldDiff[] | null;
  Name: string;
  Objects: readonly ObjectDiff[] | null;
  Type: 'None' | 'Added' | 'Deleted' | 'Edited';
}

export interface OneTimeToken {
  AccessorID: string;
  CreateIndex: number;
  ExpiresAt: string;
  ModifyIndex: number;
  OneTimeSecretID: string;
}

export interface OperatorHealthReply {
  ClockWarnings?: readonly string[];
  FailureTolerance: number;
  Healthy: boolean;
  Leader: string;
  Servers: readonly ServerHealth[];
  Voters: readonly string[];
}

export interface ParameterizedJobConfig {
  MetaOptional: readonly string[] | null;
  MetaRequired: readonly string[] | null;
  Payload: string;
}

export interface ParameterizedJobConfigInput {
  MetaOptional?: readonly string[] | null;
  MetaRequired?: readonly string[] | null;
  Payload?: string | null;
}

export interface PeriodicConfig {
  Enabled: boolean;
  ProhibitOverlap: boolean;
  Spec: string;
  SpecType: string;
  Specs: readonly string[] | null;
  TimeZone: string;
}

export interface PeriodicConfigInput {
  Enabled?: boolean | null;
  ProhibitOverlap?: boolean | null;
  Spec?: string | null;
  SpecType?: string | null;
  Specs?: readonly string[] | null;
  TimeZone?: string | null;
}

export interface PeriodicForceResponse {
  EvalCreateIndex: number;
  EvalID: string;
  Index: number;
}

export interface PlacementCause {
  Kind: string;
  Message: string;
  Nodes: number;
}

export interface PlanAnnotations {
  DesiredTGUpdates: Readonly<Record<string, DesiredUpdates>> | null;
  PreemptedAllocs: readonly PreemptedAlloc[] | null;
}

export interface Port {
  HostNetwork?: string;
  IgnoreCollision?: boolean;
  Label?: string;
  To?: number;
  Value?: number;
}

export interface PortForwardInput {
  /** The sender has no more data. The other direction stays open. */ close?: boolean;
  data?: string;
}

export interface PortForwardOutput {
  /** The sender has no more data. The other direction stays open. */ close?: boolean;
  /** The first message: the port has accepted the connection. */
  connected?: boolean;
  data?: string;
  /** The last message of a connection that has failed. */
  error?: string;
}

export interface PortInput {
  HostNetwork?: string | null;
  IgnoreCollision?: boolean | null;
  Label?: string | null;
  To?: number | null;
  Value?: number | null;
}

export interface PreemptedAlloc {
  ClientStatus: string;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  DesiredStatus: string;
  EvalID: string;
  ID: string;
  JobID: string;
  JobType: string;
  JobVersion: number;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Name: string;
  Namespace: string;
  NodeID: string;
  NodeName: string;
  TaskGroup: string;
}

export interface PreemptionConfig {
  BatchSchedulerEnabled: boolean;
  ServiceSchedulerEnabled: boolean;
  SysBatchSchedulerEnabled: boolean;
  SystemSchedulerEnabled: boolean;
}

export interface PreemptionConfigInput {
  BatchSchedulerEnabled?: boolean | null;
  ServiceSchedulerEnabled?: boolean | null;
  SysBatchSchedulerEnabled?: boolean | null;
  SystemSchedulerEnabled?: boolean | null;
}

export interface RaftConfiguration {
  Index: number;
  Servers: readonly RaftServer[];
}

export interface RaftServer {
  Address: string;
  ID: string;
  Leader: boolean;
  Node: string;
  RaftProtocol: string;
  Voter: boolean;
}

export interface RecentEvent {
  /** Of the job, node or server. */ ID: string;
  Level: 'info' | 'success' | 'warning' | 'error';
  Message: string;
  Name: string;
  Namespace: string;
  Time: string;
  Topic: 'Job' | 'Node' | 'Server';
}

export interface ReleaseRequest {
  Jobs: readonly { ID: string; Namespace: string }[];
}

export interface ReleaseResult {
  EvalID: string;
  ID: string;
  Namespace: string;
  Outcome: 'released' | 'unchanged' | 'refused';
  /** The cause of a refusal. */
  Reason: string;
  Warnings: readonly string[];
}

export interface RequestedDevice {
  Affinities: readonly Affinity[] | null;
  Constraints: readonly Constraint[] | null;
  Count: number;
  Name: string;
}

export interface RequestedDeviceInput {
  Affinities?: readonly AffinityInput[] | null;
  Constraints?: readonly ConstraintInput[] | null;
  Count?: number | null;
  Name?: string | null;
}

export interface RescheduleEvent {
  /** Nanoseconds. */ Delay: number;
  PrevAllocID: string;
  PrevNodeID: string;
  /** Unix time in nanoseconds. */
  RescheduleTime: number;
}

export interface ReschedulePolicy {
  Attempts: number;
  /** Nanoseconds. */
  Delay: number;
  DelayFunction: string;
  /** Nanoseconds. */
  Interval: number;
  /** Nanoseconds. */
  MaxDelay: number;
  Unlimited: boolean;
}

export interface ReschedulePolicyInput {
  Attempts?: number | null;
  Delay?: number | string | null;
  DelayFunction?: string | null;
  Interval?: number | string | null;
  MaxDelay?: number | string | null;
  Unlimited?: boolean | null;
}

export interface RescheduleTracker {
  Events: readonly RescheduleEvent[] | null;
  LastReschedule: string;
}

export interface ResourceUsage {
  CpuStats: CpuStats;
  /** Always empty. */
  DeviceStats: readonly unknown[] | null;
  MemoryStats: MemoryStats;
}

export interface Resources {
  CPU: number;
  Cores: number;
  Devices: readonly RequestedDevice[] | null;
  DiskMB: number;
  IOPS: number;
  MemoryMB: number;
  MemoryMaxMB: number;
  NUMA: NUMA | null;
  Networks: readonly NetworkResource[] | null;
  SecretsMB: number;
}

export interface ResourcesInput {
  CPU?: number | null;
  Cores?: number | null;
  Devices?: readonly RequestedDeviceInput[] | null;
  DiskMB?: number | null;
  IOPS?: number | null;
  MemoryMB?: number | null;
  MemoryMaxMB?: number | null;
  NUMA?: NUMAInput | null;
  Networks?: readonly NetworkResourceInput[] | null;
  SecretsMB?: number | null;
}

export interface RestartPolicy {
  Attempts: number;
  /** Nanoseconds. */
  Delay: number;
  /** Nanoseconds. */
  Interval: number;
  Mode: string;
  RenderTemplates: boolean;
}

export interface RestartPolicyInput {
  Attempts?: number | null;
  Delay?: number | string | null;
  Interval?: number | string | null;
  Mode?: string | null;
  RenderTemplates?: boolean | null;
}

export interface RootKeyMeta {
  Algorithm: string;
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  KeyID: string;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  PublishTime: number;
  State: 'active' | 'inactive' | 'prepublished' | 'rekeying';
}

export interface RuntimeStats {
  /** Milliseconds, over about the last minute. */ EventLoopDelayMax: number;
  /** Milliseconds, over about the last minute. */
  EventLoopDelayP50: number;
  /** Milliseconds, over about the last minute. */
  EventLoopDelayP99: number;
  HeapLimit: number;
  HeapUsed: number;
}

export interface SampledValue {
  Count: number;
  Labels: Readonly<Record<string, string>>;
  Max: number;
  Mean: number;
  Min: number;
  Name: string;
  Rate: number;
  Stddev: number;
  Sum: number;
}

export interface ScalingEvent {
  Count: number | null;
  CreateIndex: number;
  Error: boolean;
  EvalID: string | null;
  Message: string;
  Meta: Readonly<Record<string, unknown>> | null;
  PreviousCount: number;
  /** Unix time in nanoseconds. */
  Time: number;
}

export interface ScalingPolicy {
  CreateIndex: number;
  Enabled: boolean;
  ID: string;
  Max: number | null;
  Min: number | null;
  ModifyIndex: number;
  Namespace: string;
  Policy: Readonly<Record<string, unknown>> | null;
  Target: Readonly<Record<string, string>> | null;
  Type: string;
}

export interface ScalingPolicyInput {
  CreateIndex?: number | null;
  Enabled?: boolean | null;
  ID?: string | null;
  Max?: number | null;
  Min?: number | null;
  ModifyIndex?: number | null;
  Namespace?: string | null;
  Policy?: Readonly<Record<string, unknown>> | null;
  Target?: Readonly<Record<string, string>> | null;
  Type?: string | null;
}

export interface ScalingPolicyListStub {
  CreateIndex: number;
  Enabled: boolean;
  ID: string;
  ModifyIndex: number;
  Target: Readonly<Record<string, string>>;
  Type: string;
}

export interface ScalingRequest {
  Count?: number | null;
  Error?: boolean | null;
  JobModifyIndex?: number | null;
  Message?: string | null;
  Meta?: Readonly<Record<string, unknown>> | null;
  Target: Readonly<Record<string, string>> | null;
}

export interface SchedulerConfiguration {
  CreateIndex: number;
  MemoryOversubscriptionEnabled: boolean;
  ModifyIndex: number;
  NodeLimitForFeasibilityChecks: number;
  PauseEvalBroker: boolean;
  PreemptionConfig: PreemptionConfig | null;
  RejectJobRegistration: boolean;
  SchedulerAlgorithm: string;
}

export interface SchedulerConfigurationInput {
  CreateIndex?: number | null;
  MemoryOversubscriptionEnabled?: boolean | null;
  ModifyIndex?: number | null;
  NodeLimitForFeasibilityChecks?: number | null;
  PauseEvalBroker?: boolean | null;
  PreemptionConfig?: PreemptionConfigInput | null;
  RejectJobRegistration?: boolean | null;
  SchedulerAlgorithm?: string | null;
}

export interface SchedulerConfigurationResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  NextToken: string;
  SchedulerConfig: SchedulerConfiguration;
}

export interface SchedulerSetConfigurationResponse {
  Index: number;
  Updated: boolean;
}

export interface SearchRequest {
  Context?: string | null;
  Namespace?: string | null;
  Prefix?: string | null;
}

export interface SearchResponse {
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  Matches: Readonly<Record<string, readonly string[] | null>>;
  NextToken: string;
  Truncations: Readonly<Record<string, boolean>>;
}

export interface Secret {
  Config: Readonly<Record<string, unknown>> | null;
  Env: Readonly<Record<string, string>> | null;
  Name: string;
  Path: string;
  Provider: string;
}

export interface SecretInput {
  Config?: Readonly<Record<string, unknown>> | null;
  Env?: Readonly<Record<string, string>> | null;
  Name?: string | null;
  Path?: string | null;
  Provider?: string | null;
}

export interface ServerAddresses {
  GossipAddress: string;
  RPCAddress: string;
}

export interface ServerHealth {
  Address: string;
  /** How far its clock is ahead of the majority, or else of the leader, such as `-3ms`. */
  ClockOffset?: string;
  Healthy: boolean;
  ID: string;
  /** A duration such as `12.5ms`. */
  LastContact: string;
  LastIndex: number;
  LastTerm: number;
  Leader: boolean;
  Name: string;
  SerfStatus: 'none' | 'alive' | 'leaving' | 'left' | 'failed';
  StableSince: string;
  Version: string;
  Voter: boolean;
}

export interface ServerMembers {
  Members: readonly AgentMember[];
  ServerDC: string;
  ServerName: string;
  ServerRegion: string;
}

export interface Service {
  Address: string;
  AddressMode: string;
  CanaryMeta: Readonly<Record<string, string>> | null;
  CanaryTags: readonly string[] | null;
  CheckRestart: CheckRestart | null;
  Checks: readonly ServiceCheck[] | null;
  Cluster: string;
  Connect: Connect | null;
  EnableTagOverride: boolean;
  Identity: WorkloadIdentity | null;
  Kind: string;
  Meta: Readonly<Record<string, string>> | null;
  Name: string;
  Namespace: string;
  OnUpdate: string;
  PortLabel: string;
  Provider: string;
  TaggedAddresses: Readonly<Record<string, string>> | null;
  Tags: readonly string[] | null;
  TaskName: string;
  Weights: { Passing: number; Warning: number } | null;
}

export interface ServiceCheck {
  AddressMode: string;
  Advertise: string | null;
  Args: readonly string[] | null;
  Body: string;
  CheckRestart: CheckRestart | null;
  Command: string;
  Expose: boolean;
  FailuresBeforeCritical: number;
  FailuresBeforeWarning: number;
  GRPCService: string;
  GRPCUseTLS: boolean;
  Header: Readonly<Record<string, readonly string[]>> | null;
  InitialStatus: string;
  /** Nanoseconds. */
  Interval: number;
  Method: string;
  Name: string;
  Notes: string;
  OnUpdate: string;
  Path: string;
  PortLabel: string;
  Protocol: string;
  SuccessBeforePassing: number;
  TLSServerName: string;
  TLSSkipVerify: boolean;
  TaskName: string;
  /** Nanoseconds. */
  Timeout: number;
  Type: string;
}

export interface ServiceCheckInput {
  AddressMode?: string | null;
  Advertise?: string | null;
  Args?: readonly string[] | null;
  Body?: string | null;
  CheckRestart?: CheckRestartInput | null;
  Command?: string | null;
  Expose?: boolean | null;
  FailuresBeforeCritical?: number | null;
  FailuresBeforeWarning?: number | null;
  GRPCService?: string | null;
  GRPCUseTLS?: boolean | null;
  Header?: Readonly<Record<string, readonly string[]>> | null;
  InitialStatus?: string | null;
  Interval?: number | string | null;
  Method?: string | null;
  Name?: string | null;
  Notes?: string | null;
  OnUpdate?: string | null;
  Path?: string | null;
  PortLabel?: string | null;
  Protocol?: string | null;
  SuccessBeforePassing?: number | null;
  TLSServerName?: string | null;
  TLSSkipVerify?: boolean | null;
  TaskName?: string | null;
  Timeout?: number | string | null;
  Type?: string | null;
}

export interface ServiceInput {
  Address?: string | null;
  AddressMode?: string | null;
  CanaryMeta?: Readonly<Record<string, string>> | null;
  CanaryTags?: readonly string[] | null;
  CheckRestart?: CheckRestartInput | null;
  Checks?: readonly ServiceCheckInput[] | null;
  Cluster?: string | null;
  Connect?: ConnectInput | null;
  EnableTagOverride?: boolean | null;
  Identity?: WorkloadIdentityInput | null;
  Kind?: string | null;
  Meta?: Readonly<Record<string, string>> | null;
  Name?: string | null;
  Namespace?: string | null;
  OnUpdate?: string | null;
  PortLabel?: string | null;
  Provider?: string | null;
  TaggedAddresses?: Readonly<Record<string, string>> | null;
  Tags?: readonly string[] | null;
  TaskName?: string | null;
  Weights?: { Passing?: number | null; Warning?: number | null } | null;
}

export interface ServiceRegistration {
  Address: string;
  AllocID: string;
  CreateIndex: number;
  Datacenter: string;
  Health?: string;
  ID: string;
  JobID: string;
  Meta?: Readonly<Record<string, string>> | null;
  ModifyIndex: number;
  Namespace: string;
  NodeID: string;
  Port: number;
  ServiceName: string;
  Status?: string;
  Tags: readonly string[];
}

export interface ServiceRegistrationListStub {
  Namespace: string;
  Services: readonly ServiceRegistrationStub[];
}

export interface ServiceRegistrationStub {
  ServiceName: string;
  Tags: readonly string[];
}

export interface SidecarService {
  DisableDefaultTCPCheck: boolean;
  Meta: Readonly<Record<string, string>> | null;
  Port: string;
  Proxy: ConnectProxy | null;
  Tags: readonly string[] | null;
}

export interface SidecarServiceInput {
  DisableDefaultTCPCheck?: boolean | null;
  Meta?: Readonly<Record<string, string>> | null;
  Port?: string | null;
  Proxy?: ConnectProxyInput | null;
  Tags?: readonly string[] | null;
}

export interface SidecarTask {
  Config: Readonly<Record<string, unknown>> | null;
  Driver: string;
  Env: Readonly<Record<string, string>> | null;
  Identities: readonly WorkloadIdentity[] | null;
  KillSignal: string;
  /** Nanoseconds. */
  KillTimeout: number;
  LogConfig: LogConfig | null;
  Meta: Readonly<Record<string, string>> | null;
  Name: string;
  Resources: Resources | null;
  /** Nanoseconds. */
  ShutdownDelay: number;
  User: string;
  VolumeMounts: readonly VolumeMount[] | null;
}

export interface SidecarTaskInput {
  Config?: Readonly<Record<string, unknown>> | null;
  Driver?: string | null;
  Env?: Readonly<Record<string, string>> | null;
  Identities?: readonly WorkloadIdentityInput[] | null;
  KillSignal?: string | null;
  KillTimeout?: number | string | null;
  LogConfig?: LogConfigInput | null;
  Meta?: Readonly<Record<string, string>> | null;
  Name?: string | null;
  Resources?: ResourcesInput | null;
  ShutdownDelay?: number | string | null;
  User?: string | null;
  VolumeMounts?: readonly VolumeMountInput[] | null;
}

export interface Spread {
  Attribute: string;
  SpreadTarget: readonly SpreadTarget[] | null;
  Weight: number;
}

export interface SpreadInput {
  Attribute?: string | null;
  SpreadTarget?: readonly SpreadTargetInput[] | null;
  Weight?: number | null;
}

export interface SpreadTarget {
  Percent: number;
  Value: string;
}

export interface SpreadTargetInput {
  Percent?: number | null;
  Value?: string | null;
}

export interface StreamFrame {
  Data?: string;
  File?: string;
  FileEvent?: string;
  Offset?: number;
}

export interface TagVersionRequest {
  Description?: string | null;
  Latest?: boolean | null;
  Version?: number | null;
}

export interface Task {
  Actions: readonly Action[] | null;
  Affinities: readonly Affinity[] | null;
  Artifacts: readonly TaskArtifact[] | null;
  CSIPluginConfig: TaskCSIPluginConfig | null;
  Config: Readonly<Record<string, unknown>> | null;
  Constraints: readonly Constraint[] | null;
  Consul: Consul | null;
  DispatchPayload: { File: string } | null;
  Driver: string;
  Env: Readonly<Record<string, string>> | null;
  Identities: readonly WorkloadIdentity[] | null;
  Identity: WorkloadIdentity | null;
  KillSignal: string;
  /** Nanoseconds. */
  KillTimeout: number;
  Kind: string;
  Leader: boolean;
  Lifecycle: TaskLifecycle | null;
  LogConfig: LogConfig | null;
  Meta: Readonly<Record<string, string>> | null;
  Name: string;
  Resources: Resources | null;
  RestartPolicy: RestartPolicy | null;
  ScalingPolicies: readonly ScalingPolicy[] | null;
  Schedule: TaskSchedule | null;
  Secrets: readonly Secret[] | null;
  Services: readonly Service[] | null;
  /** Nanoseconds. */
  ShutdownDelay: number;
  Templates: readonly Template[] | null;
  User: string;
  Vault: Vault | null;
  VolumeMounts: readonly VolumeMount[] | null;
}

export interface TaskArtifact {
  Chown: boolean;
  GetterHeaders: Readonly<Record<string, string>> | null;
  GetterInsecure: boolean;
  GetterMode: string;
  GetterOptions: Readonly<Record<string, string>> | null;
  GetterSource: string;
  RelativeDest: string;
}

export interface TaskArtifactInput {
  Chown?: boolean | null;
  GetterHeaders?: Readonly<Record<string, string>> | null;
  GetterInsecure?: boolean | null;
  GetterMode?: string | null;
  GetterOptions?: Readonly<Record<string, string>> | null;
  GetterSource?: string | null;
  RelativeDest?: string | null;
}

export interface TaskCSIPluginConfig {
  /** Nanoseconds. */ HealthTimeout: number;
  ID: string;
  MountDir: string;
  StagePublishBaseDir: string;
  Type: string;
}

export interface TaskCSIPluginConfigInput {
  HealthTimeout?: number | string | null;
  ID?: string | null;
  MountDir?: string | null;
  StagePublishBaseDir?: string | null;
  Type?: string | null;
}

export interface TaskDiff {
  Annotations: readonly string[] | null;
  Fields: readonly FieldDiff[] | null;
  Name: string;
  Objects: readonly ObjectDiff[] | null;
  Type: 'None' | 'Added' | 'Deleted' | 'Edited';
}

export interface TaskEvent {
  Details: Readonly<Record<string, string>>;
  DiskLimit: number;
  DisplayMessage: string;
  DownloadError: string;
  DriverError: string;
  DriverMessage: string;
  ExitCode: number;
  FailedSibling: string;
  FailsTask: boolean;
  GenericSource: string;
  KillError: string;
  KillReason: string;
  /** Nanoseconds. */
  KillTimeout: number;
  Message: string;
  RestartReason: string;
  SetupError: string;
  Signal: number;
  /** Nanoseconds. */
  StartDelay: number;
  TaskSignal: string;
  TaskSignalReason: string;
  /** Unix time in nanoseconds. */
  Time: number;
  Type: string;
  ValidationError: string;
  VaultError: string;
}

export interface TaskGroup {
  Affinities: readonly Affinity[] | null;
  Constraints: readonly Constraint[] | null;
  Consul: Consul | null;
  Count: number | null;
  Disconnect: DisconnectStrategy | null;
  EphemeralDisk: EphemeralDisk | null;
  /** Nanoseconds. */
  MaxClientDisconnect: number | null;
  /** Nanoseconds. */
  MaxRunDuration: number | null;
  Meta: Readonly<Record<string, string>> | null;
  Migrate: MigrateStrategy | null;
  Name: string;
  Networks: readonly NetworkResource[] | null;
  PreventRescheduleOnLost: boolean;
  ReschedulePolicy: ReschedulePolicy | null;
  RestartPolicy: RestartPolicy | null;
  Scaling: ScalingPolicy | null;
  Services: readonly Service[] | null;
  /** Nanoseconds. */
  ShutdownDelay: number | null;
  Spreads: readonly Spread[] | null;
  /** Nanoseconds. */
  StopAfterClientDisconnect: number | null;
  Tasks: readonly Task[] | null;
  Update: UpdateStrategy | null;
  Volumes: Readonly<Record<string, VolumeRequest>> | null;
}

export interface TaskGroupDiff {
  Fields: readonly FieldDiff[] | null;
  Name: string;
  Objects: readonly ObjectDiff[] | null;
  Tasks: readonly TaskDiff[] | null;
  Type: 'None' | 'Added' | 'Deleted' | 'Edited';
  Updates: Readonly<Record<string, number>> | null;
}

export interface TaskGroupHostVolumeClaim {
  AllocID?: string;
  CreateIndex?: number;
  ID?: string;
  JobID?: string;
  ModifyIndex?: number;
  Namespace?: string;
  TaskGroupName?: string;
  VolumeID?: string;
  VolumeName?: string;
}

export interface TaskGroupInput {
  Affinities?: readonly AffinityInput[] | null;
  Constraints?: readonly ConstraintInput[] | null;
  Consul?: ConsulInput | null;
  Count?: number | null;
  Disconnect?: DisconnectStrategyInput | null;
  EphemeralDisk?: EphemeralDiskInput | null;
  MaxClientDisconnect?: number | string | null;
  MaxRunDuration?: number | string | null;
  Meta?: Readonly<Record<string, string>> | null;
  Migrate?: MigrateStrategyInput | null;
  Name?: string | null;
  Networks?: readonly NetworkResourceInput[] | null;
  PreventRescheduleOnLost?: boolean | null;
  ReschedulePolicy?: ReschedulePolicyInput | null;
  RestartPolicy?: RestartPolicyInput | null;
  Scaling?: ScalingPolicyInput | null;
  Services?: readonly ServiceInput[] | null;
  ShutdownDelay?: number | string | null;
  Spreads?: readonly SpreadInput[] | null;
  StopAfterClientDisconnect?: number | string | null;
  Tasks?: readonly TaskInput[] | null;
  Update?: UpdateStrategyInput | null;
  Volumes?: Readonly<Record<string, VolumeRequestInput>> | null;
}

export interface TaskGroupScaleStatus {
  Desired: number;
  Events: readonly ScalingEvent[] | null;
  Healthy: number;
  Placed: number;
  Running: number;
  Unhealthy: number;
}

export interface TaskGroupSummary {
  Complete: number;
  Failed: number;
  Lost: number;
  Queued: number;
  Running: number;
  Starting: number;
  Unknown: number;
}

export interface TaskInput {
  Actions?: readonly ActionInput[] | null;
  Affinities?: readonly AffinityInput[] | null;
  Artifacts?: readonly TaskArtifactInput[] | null;
  CSIPluginConfig?: TaskCSIPluginConfigInput | null;
  Config?: Readonly<Record<string, unknown>> | null;
  Constraints?: readonly ConstraintInput[] | null;
  Consul?: ConsulInput | null;
  DispatchPayload?: { File?: string | null } | null;
  Driver?: string | null;
  Env?: Readonly<Record<string, string>> | null;
  Identities?: readonly WorkloadIdentityInput[] | null;
  Identity?: WorkloadIdentityInput | null;
  KillSignal?: string | null;
  KillTimeout?: number | string | null;
  Kind?: string | null;
  Leader?: boolean | null;
  Lifecycle?: TaskLifecycleInput | null;
  LogConfig?: LogConfigInput | null;
  Meta?: Readonly<Record<string, string>> | null;
  Name?: string | null;
  Resources?: ResourcesInput | null;
  RestartPolicy?: RestartPolicyInput | null;
  ScalingPolicies?: readonly ScalingPolicyInput[] | null;
  Schedule?: TaskScheduleInput | null;
  Secrets?: readonly SecretInput[] | null;
  Services?: readonly ServiceInput[] | null;
  ShutdownDelay?: number | string | null;
  Templates?: readonly TemplateInput[] | null;
  User?: string | null;
  Vault?: VaultInput | null;
  VolumeMounts?: readonly VolumeMountInput[] | null;
}

export interface TaskLifecycle {
  Hook: string;
  Sidecar: boolean;
}

export interface TaskLifecycleInput {
  Hook?: string | null;
  Sidecar?: boolean | null;
}

export interface TaskResourceUsage {
  /** Process ids as keys. */ Pids: Readonly<Record<string, null>>;
  ResourceUsage: ResourceUsage;
  RuntimeStats?: RuntimeStats;
  /** Unix time in nanoseconds. */
  Timestamp: number;
}

export interface TaskSchedule {
  Cron: { End: string; Start: string; Timezone: string } | null;
}

export interface TaskScheduleInput {
  Cron?: { End?: string | null; Start?: string | null; Timezone?: string | null } | null;
}

export interface TaskState {
  Events: readonly TaskEvent[] | null;
  Failed: boolean;
  FinishedAt: string | null;
  LastRestart: string | null;
  Paused: string;
  Restarts: number;
  StartedAt: string | null;
  State: 'pending' | 'running' | 'dead';
}

export interface Template {
  ChangeMode: string;
  ChangeScript: ChangeScript | null;
  ChangeSignal: string;
  DestPath: string;
  EmbeddedTmpl: string;
  Envvars: boolean;
  ErrMissingKey: boolean;
  Gid: number | null;
  LeftDelim: string;
  Once: boolean;
  Perms: string;
  RightDelim: string;
  SourcePath: string;
  /** Nanoseconds. */
  Splay: number;
  Uid: number | null;
  /** Nanoseconds. */
  VaultGrace: number;
  Wait: {
    /** Nanoseconds. */ Max: number | null;
    /** Nanoseconds. */
    Min: number | null;
  } | null;
}

export interface TemplateInput {
  ChangeMode?: string | null;
  ChangeScript?: ChangeScriptInput | null;
  ChangeSignal?: string | null;
  DestPath?: string | null;
  EmbeddedTmpl?: string | null;
  Envvars?: boolean | null;
  ErrMissingKey?: boolean | null;
  Gid?: number | null;
  LeftDelim?: string | null;
  Once?: boolean | null;
  Perms?: string | null;
  RightDelim?: string | null;
  SourcePath?: string | null;
  Splay?: number | string | null;
  Uid?: number | null;
  VaultGrace?: number | string | null;
  Wait?: { Max?: number | string | null; Min?: number | string | null } | null;
}

export interface TotalResources {
  CPU: number;
  Cores: number;
  Devices: null;
  DiskMB: number;
  IOPS: number;
  MemoryMB: number;
  MemoryMaxMB: number;
  NUMA: null;
  Networks: readonly NetworkResource[] | null;
  SecretsMB: number;
}

export interface TransparentProxy {
  ExcludeInboundPorts: readonly string[] | null;
  ExcludeOutboundCIDRs: readonly string[] | null;
  ExcludeOutboundPorts: readonly number[] | null;
  ExcludeUIDs: readonly string[] | null;
  NoDNS: boolean;
  OutboundPort: number;
  UID: string;
}

export interface TransparentProxyInput {
  ExcludeInboundPorts?: readonly string[] | null;
  ExcludeOutboundCIDRs?: readonly string[] | null;
  ExcludeOutboundPorts?: readonly number[] | null;
  ExcludeUIDs?: readonly string[] | null;
  NoDNS?: boolean | null;
  OutboundPort?: number | null;
  UID?: string | null;
}

export interface UnreadableRow {
  Key: string;
  Reason: string;
  Table: string;
}

export interface UpdateStrategy {
  AutoPromote: boolean;
  AutoRevert: boolean;
  Canary: number;
  HealthCheck: string;
  /** Nanoseconds. */
  HealthyDeadline: number;
  MaxParallel: number;
  /** Nanoseconds. */
  MinHealthyTime: number;
  /** Nanoseconds. */
  ProgressDeadline: number;
  /** Nanoseconds. */
  Stagger: number;
}

export interface UpdateStrategyInput {
  AutoPromote?: boolean | null;
  AutoRevert?: boolean | null;
  Canary?: number | null;
  HealthCheck?: string | null;
  HealthyDeadline?: number | string | null;
  MaxParallel?: number | null;
  MinHealthyTime?: number | string | null;
  ProgressDeadline?: number | string | null;
  Stagger?: number | string | null;
}

export interface Upload {
  Digest: string;
  Namespace: string;
  Size: number;
}

export interface UploadStub {
  Digest: string;
  Jobs: readonly string[];
  Namespace: string;
  Size: number;
}

export interface Usage {
  /** What allocations have reserved. */ Reserved: number;
  /** The capacity of a node, or the hard limit of a job; null without one. */
  Total: number | null;
  /** Null without a recent measurement. */
  Used: number | null;
}

export interface UsageHistory {
  CPU: UsageSeries;
  Memory: UsageSeries;
  /** Unix seconds, ascending and evenly spaced; one hour at most. */
  Times: readonly number[];
}

export interface UsageSeries {
  /** What allocations have reserved. */ Reserved: readonly (number | null)[];
  /** The capacity of nodes, or the hard limit of tasks; null without a limit. */
  Total: readonly (number | null)[];
  Used: readonly (number | null)[];
}

export interface Variable {
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  Items?: Readonly<Record<string, string>>;
  Lock?: VariableLock;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Namespace: string;
  Path: string;
}

export interface VariableInput {
  CreateIndex?: number | null;
  /** Unix time in nanoseconds. */
  CreateTime?: number | null;
  Items?: Readonly<Record<string, string>> | null;
  Lock?: VariableLockInput | null;
  ModifyIndex?: number | null;
  /** Unix time in nanoseconds. */
  ModifyTime?: number | null;
  Namespace?: string | null;
  Path?: string | null;
}

export interface VariableLock {
  ID: string;
  LockDelay: string;
  TTL: string;
}

export interface VariableLockInput {
  ID?: string | null;
  LockDelay?: number | string | null;
  TTL?: number | string | null;
}

export interface VariableMetadata {
  CreateIndex: number;
  /** Unix time in nanoseconds. */
  CreateTime: number;
  Lock?: VariableLock;
  ModifyIndex: number;
  /** Unix time in nanoseconds. */
  ModifyTime: number;
  Namespace: string;
  Path: string;
}

export interface Vault {
  AllowTokenExpiration: boolean;
  ChangeMode: string;
  ChangeSignal: string;
  Cluster: string;
  DisableFile: boolean;
  Env: boolean;
  Namespace: string;
  Policies: readonly string[] | null;
  Role: string;
}

export interface VaultInput {
  AllowTokenExpiration?: boolean | null;
  ChangeMode?: string | null;
  ChangeSignal?: string | null;
  Cluster?: string | null;
  DisableFile?: boolean | null;
  Env?: boolean | null;
  Namespace?: string | null;
  Policies?: readonly string[] | null;
  Role?: string | null;
}

export interface VersionTagResponse {
  Description: string;
  Index: number;
  KnownLeader: boolean;
  /** Nanoseconds. */
  LastContact: number;
  Name: string;
  NextToken: string;
  TaggedTime: number;
}

export interface VolumeMount {
  Destination: string;
  PropagationMode: string;
  ReadOnly: boolean;
  SELinuxLabel: string;
  Volume: string;
}

export interface VolumeMountInput {
  Destination?: string | null;
  PropagationMode?: string | null;
  ReadOnly?: boolean | null;
  SELinuxLabel?: string | null;
  Volume?: string | null;
}

export interface VolumeRequest {
  AccessMode: string;
  AttachmentMode: string;
  MountOptions: CSIMountOptions | null;
  Name: string;
  PerAlloc: boolean;
  ReadOnly: boolean;
  Source: string;
  Sticky: boolean;
  Type: string;
}

export interface VolumeRequestInput {
  AccessMode?: string | null;
  AttachmentMode?: string | null;
  MountOptions?: CSIMountOptionsInput | null;
  Name?: string | null;
  PerAlloc?: boolean | null;
  ReadOnly?: boolean | null;
  Source?: string | null;
  Sticky?: boolean | null;
  Type?: string | null;
}

export interface WorkloadIdentity {
  Audience: readonly string[] | null;
  ChangeMode: string;
  ChangeSignal: string;
  Env: boolean;
  ExtraClaims: readonly string[] | null;
  File: boolean;
  Filepath: string;
  Name: string;
  ServiceName: string;
  /** Nanoseconds. */
  TTL: number;
}

export interface WorkloadIdentityInput {
  Audience?: readonly string[] | null;
  ChangeMode?: string | null;
  ChangeSignal?: string | null;
  Env?: boolean | null;
  ExtraClaims?: readonly string[] | null;
  File?: boolean | null;
  Filepath?: string | null;
  Name?: string | null;
  ServiceName?: string | null;
  TTL?: number | string | null;
}

export interface WriteMeta {
  Index: number;
}

/** Requests by path and method. */

export interface Paths {
  '/.well-known/jwks.json': {
    /** List the public keys that verify the tokens of running tasks. */ get: { parameters: {}; reply: JSONWebKeySet };
  };
  '/.well-known/openid-configuration': {
    /** Describe the keys for OpenID Connect clients; requires an issuer. */
    get: { parameters: {}; reply: OIDCDiscoveryConfig };
  };
  '/debug/pprof/{rest}': {
    /** Read runtime profiles at the paths that Go tools use; requires enable_debug. */
    get: {
      parameters: {
        rest:
          | 'cmdline'
          | 'profile'
          | 'symbol'
          | 'trace'
          | 'allocs'
          | 'block'
          | 'goroutine'
          | 'heap'
          | 'mutex'
          | 'threadcreate';
        /** Duration of a CPU profile or trace. */
        seconds?: number;
        /** Returns text instead of a file, unless it is 0. */
        debug?: number;
        /** Collects garbage before a heap profile, unless it is 0. */
        gc?: number;
      };
    };
  };
  '/ui/{rest}': {
    /** Show the web console. */ get: { parameters: { rest: string } };
    /** Show the web console. */
    head: { parameters: { rest: string } };
  };
  '/v1/acl/auth-method': {
    /** Create or change an auth method. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLAuthMethodRequest;
      reply: ACLAuthMethod;
    };
  };
  '/v1/acl/auth-method/{name}': {
    /** Read an auth method, without its secrets. */
    get: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLAuthMethod;
    };
    /** Change an auth method. Omitted fields keep their values. */
    put: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ACLAuthMethodRequest;
      reply: ACLAuthMethod;
    };
    /** Delete an auth method. */
    delete: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/acl/auth-methods': {
    /** List the names and types of the auth methods. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ACLAuthMethodListStub[];
    };
  };
  '/v1/acl/binding-rule': {
    /** Create a binding rule. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLBindingRuleRequest;
      reply: ACLBindingRule;
    };
  };
  '/v1/acl/binding-rule/{id}': {
    /** Read a binding rule. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLBindingRule;
    };
    /** Change a binding rule. Omitted fields keep their values. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ACLBindingRuleRequest;
      reply: ACLBindingRule;
    };
    /** Delete a binding rule. */
    delete: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/acl/binding-rules': {
    /** List the binding rules. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ACLBindingRuleListStub[];
    };
  };
  '/v1/acl/bootstrap': {
    /** Create the first management token. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body?: {
        /** Secret of the token. Default: a random one. */ BootstrapSecret?: string;
      };
      reply: ACLToken;
    };
  };
  '/v1/acl/explain': {
    /** Explain why a token, a role or policies pass a check or not. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLExplainRequest;
      reply: ACLExplanation;
    };
  };
  '/v1/acl/identity/client-introduction-token': {
    /** Create a token with which new client nodes can register. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ClientIntroductionTokenRequest;
      reply: ClientIntroductionTokenResponse;
    };
  };
  '/v1/acl/login': {
    /** Exchange a JWT for a token. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLLoginRequest;
      reply: ACLToken;
    };
  };
  '/v1/acl/oidc/auth-url': {
    /** Begin a login at an OIDC provider. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLOIDCAuthURLRequest;
      reply: ACLOIDCAuthURLResponse;
    };
  };
  '/v1/acl/oidc/complete-auth': {
    /** Exchange the code of an OIDC provider for a token. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLOIDCCompleteAuthRequest;
      reply: ACLToken;
    };
  };
  '/v1/acl/policies': {
    /** List policies without rules: all for management tokens, otherwise those of the caller. */
    get: {
      parameters: {
        /** Returns only objects whose id starts with this text. */ prefix?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ACLPolicyListStub[];
    };
  };
  '/v1/acl/policy/self': {
    /** List the policies of the caller without rules. */
    get: {
      parameters: {
        /** Returns only objects whose id starts with this text. */ prefix?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ACLPolicyListStub[] | null;
    };
  };
  '/v1/acl/policy/{name}': {
    /** Read a policy with its rules. */
    get: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLPolicy;
    };
    /** Add or replace a policy. */
    put: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ACLPolicyRequest;
    };
    /** Delete a policy. */
    delete: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/acl/role': {
    /** Create a role. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLRoleRequest;
      reply: ACLRole;
    };
  };
  '/v1/acl/role/name/{name}': {
    /** Read a role by name. */
    get: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLRole;
    };
  };
  '/v1/acl/role/{id}': {
    /** Read a role. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLRole;
    };
    /** Change a role. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ACLRoleRequest;
      reply: ACLRole;
    };
    /** Delete a role. */
    delete: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/acl/roles': {
    /** List roles: all for management tokens, otherwise those of the caller. */
    get: {
      parameters: {
        /** Returns only objects whose id starts with this text. */ prefix?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ACLRole[];
    };
  };
  '/v1/acl/token': {
    /** Create a token. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ACLTokenRequest;
      reply: ACLToken;
    };
  };
  '/v1/acl/token/onetime': {
    /** Create a one-time token for the token of the caller. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      reply: { Index: number; OneTimeToken: OneTimeToken };
    };
  };
  '/v1/acl/token/onetime/exchange': {
    /** Exchange a one-time token for the token it stands for. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: { OneTimeSecretID: string };
      reply: { Index: number; Token: ACLToken };
    };
  };
  '/v1/acl/token/self': {
    /** Read the token of the caller. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLToken;
    };
  };
  '/v1/acl/token/{accessor}': {
    /** Read a token with its secret, for management tokens and its holder. */
    get: {
      parameters: {
        accessor: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: ACLToken;
    };
    /** Change or import a token. */
    put: {
      parameters: {
        accessor: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ACLTokenRequest;
      reply: ACLToken;
    };
    /** Delete a token. */
    delete: {
      parameters: {
        accessor: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/acl/tokens': {
    /** List all tokens without their secrets. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly ACLTokenListStub[];
    };
  };
  '/v1/agent/console': {
    /** List the links and pages that were added to the web console. */
    get: { parameters: {}; reply: readonly ConsoleEntry[] };
  };
  '/v1/agent/diagnostics': {
    /** Read the result of each health check, the free space and the time of an agent. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: AgentDiagnostics;
    };
  };
  '/v1/agent/force-leave': {
    /** Mark a failed member as left, or remove it from the pool. */
    put: {
      parameters: {
        /** Name of the member, such as `server-2.global`, or `server-2` in this region. */ node: string;
        /** Whether to remove the member. */
        prune?: boolean;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
    };
  };
  '/v1/agent/gossip': {
    /** List the round-trip time and suspicions of each member, as seen by this server. */
    get: {
      parameters: {
        /** Returns only the member with this name. */ node?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: GossipState;
    };
  };
  '/v1/agent/health': {
    /** Check the health of the enabled roles: 200 if all are healthy, else 500. */
    get: {
      parameters: {
        /** Role to check. Default: the enabled roles. */ type?: readonly ('client' | 'server')[];
        /** Node that answers: its ID, a prefix of it, or its name. */
        node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: AgentHealthResponse;
    };
  };
  '/v1/agent/host': {
    /** Read the operating system, network, disks and redacted environment of a machine. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: HostDataResponse | HostData;
    };
  };
  '/v1/agent/join': {
    /** Join the gossip pools at the given addresses. */
    put: {
      parameters: {
        /** Gossip address of a server. */ address: readonly string[];
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: JoinResponse;
    };
  };
  '/v1/agent/keyring/{rest}': {
    /** List, install, use or remove a gossip encryption key, or rotate to a new one. */
    get: {
      parameters: {
        rest: 'list' | 'install' | 'use' | 'remove' | 'rotate';
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: KeyringResponse;
    };
    /** List, install, use or remove a gossip encryption key, or rotate to a new one. */
    put: {
      parameters: {
        rest: 'list' | 'install' | 'use' | 'remove' | 'rotate';
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      body?: KeyringRequest;
      reply: KeyringResponse;
    };
  };
  '/v1/agent/log-level': {
    /** Read the log level of an agent, and the temporary levels of single loggers. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: AgentLogLevels;
    };
    /** Set a temporary log level for a logger and those below it. */
    put: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: AgentLogLevelRequest;
      reply: AgentLogLevels;
    };
  };
  '/v1/agent/members': {
    /** List the members of the gossip pool, as seen by the answering server. */
    get: {
      parameters: {
        /** Server that answers: its name, its ID, or `leader`. */ server_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: ServerMembers;
    };
  };
  '/v1/agent/monitor': {
    /** Stream the log of an agent. */
    get: {
      parameters: {
        /** Lowest level. Default: `info`. */ log_level?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'off';
        /** Whether lines are JSON objects. */
        log_json?: boolean;
        /** Whether lines include their source location. */
        log_include_location?: boolean;
        /** Whether to send the log as text, without frames. */
        plain?: boolean;
        /** Starts with past records: a duration such as `5m`, a time, or `seq:` and a number. */
        since?: string;
        /** Starts with this many past records, at most 100,000. */
        tail?: number;
        /** Whether to wait for new records. Default: `true`. */
        follow?: boolean;
        /** Returns only records of these loggers, and of those below them. */
        logger?: readonly string[];
        /** Returns only lines that contain this string or match this regular expression. */
        grep?: string;
        /** Returns only records with these values, each given as `field.<key>`. */
        fields?: Readonly<Record<string, string>>;
        /** Node that answers: its ID, a prefix of it, or its name. */
        node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      stream: StreamFrame;
    };
  };
  '/v1/agent/monitor/export': {
    /** Export the past log of an agent from its log file or the system journal. */
    get: {
      parameters: {
        /** Whether to read the log file of the agent. */ on_disk?: boolean;
        /** Reads the system journal of this service instead, such as `nomad`. */
        service_name?: string;
        /** Age of the oldest line in the journal. Default: `72h`. */
        logs_since?: string;
        /** Whether to wait for new lines in the journal. */
        follow?: boolean;
        /** Whether to send the log as text, without frames. */
        plain?: boolean;
        /** Node that answers: its ID, a prefix of it, or its name. */
        node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      stream: StreamFrame;
    };
  };
  '/v1/agent/pprof/{rest}': {
    /** Runtime profiles: cmdline, profile, trace, and named ones such as heap. */
    get: {
      parameters: {
        rest: 'cmdline' | 'profile' | 'trace' | 'allocs' | 'block' | 'goroutine' | 'heap' | 'mutex' | 'threadcreate';
        /** Duration of a CPU profile or trace. */
        seconds?: number;
        /** Returns text instead of a file, unless it is 0. */
        debug?: number;
        /** Collects garbage before a heap profile, unless it is 0. */
        gc?: number;
        /** File format. Default: `pprof`. */
        format?: 'pprof' | 'collapsed' | 'cpuprofile' | 'html' | 'speedscope';
        /** Returns the recorded CPU profile of this period, such as `5m`, instead of a new one. */
        since?: string;
        /** Makes `allocs` capture all allocations of this period, such as `10s`, including garbage. */
        duration?: string;
        /** Node that answers: its ID, a prefix of it, or its name. */
        node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
  };
  '/v1/agent/reload': {
    /** Reload the configuration and apply the settings that can change at run time. */
    put: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
    };
  };
  '/v1/agent/schedulers': {
    /** List the scheduler workers of a server. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: AgentSchedulerWorkersInfo;
    };
  };
  '/v1/agent/schedulers/config': {
    /** Read the number of scheduler workers of a server, and their job types. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: AgentSchedulerWorkerConfigResponse;
    };
    /** Change the scheduler workers of a server until it restarts. */
    put: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      body: AgentSchedulerWorkerConfigRequest;
      reply: AgentSchedulerWorkerConfigResponse;
    };
  };
  '/v1/agent/self': {
    /** Read the configuration, member and statistics of an agent. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: AgentSelf;
    };
  };
  '/v1/agent/servers': {
    /** List the RPC addresses of the servers that this client uses. */
    get: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: readonly string[];
    };
    /** Replace the servers that this client uses with the given ones that answer. */
    put: {
      parameters: {
        /** RPC address of a server. */ address: readonly string[];
        /** Node that answers: its ID, a prefix of it, or its name. */
        node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
    };
  };
  '/v1/agent/tls/renew': {
    /** Renew the certificate of an agent now; a client also gets the CAs of its server. */
    put: {
      parameters: {
        /** Node that answers: its ID, a prefix of it, or its name. */ node_id?: string;
        /** Server that answers: its name, its ID, or `leader`. */
        server_id?: string;
        /** Another name for `node_id`. */
        client_id?: string;
        /** Region of the named agent. Default: that of this agent. */
        region?: string;
      };
      reply: AgentCertificateRenewal;
    };
  };
  '/v1/allocation/{id}': {
    /** Read an allocation with its job version. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Allocation;
    };
  };
  '/v1/allocation/{id}/checks': {
    /** Show the latest results of the health checks of an allocation, by id. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: Readonly<Record<string, CheckResult>>;
    };
  };
  '/v1/allocation/{id}/stop': {
    /** Stop an allocation; requires permission in its namespace. */
    put: {
      parameters: {
        id: string;
        no_shutdown_delay?: boolean;
        reschedule?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: AllocStopResponse;
    };
  };
  '/v1/allocations': {
    /** List allocations in order of creation. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        resources?: boolean;
        /** Default: true. */
        task_states?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly AllocationListStub[];
    };
  };
  '/v1/client/accept-region': {
    /** Make a node accept servers whose state is not the one that it registered with. */
    put: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: AcceptRegionResponse;
    };
  };
  '/v1/client/allocation/{id}/checks': {
    /** Show the latest results of the health checks of an allocation, by id. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: Readonly<Record<string, CheckResult>>;
    };
  };
  '/v1/client/allocation/{id}/exec': {
    /** Execute a command in a task. */
    get: {
      parameters: {
        id: string;
        /** The program and its arguments as a JSON list. */
        command: string;
        task: string;
        /** Whether to allocate a pseudo-terminal. */
        tty?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      input: ExecStreamingInput;
      stream: ExecStreamingOutput;
    };
  };
  '/v1/client/allocation/{id}/gc': {
    /** Remove the data of a terminal allocation from its node. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: {};
    };
    /** Remove the data of a terminal allocation from its node. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: {};
    };
  };
  '/v1/client/allocation/{id}/port/{label}': {
    /** Connect to a declared TCP port of an allocation. */
    get: {
      parameters: {
        id: string;
        label: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      input: PortForwardInput;
      stream: PortForwardOutput;
    };
  };
  '/v1/client/allocation/{id}/profile': {
    /** Take a CPU or heap profile of a task of the node driver. */
    get: {
      parameters: {
        id: string;
        task: string;
        /** Default: `cpu`. */
        kind?: 'cpu' | 'heap';
        /** Duration, from 1 to 600. Default: 5. */
        seconds?: number;
        /** File format. Default: `pprof`. */
        format?: 'pprof' | 'collapsed' | 'html' | 'speedscope';
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
  };
  '/v1/client/allocation/{id}/restart': {
    /** Restart tasks of an allocation. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body?: {
        AllTasks?: boolean;
        /** Default: all running tasks. */
        TaskName?: string;
      };
      reply: { Index: number };
    };
  };
  '/v1/client/allocation/{id}/signal': {
    /** Send a signal to tasks of an allocation. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: {
        Signal: string;
        /** Default: all running tasks. */
        Task?: string;
      };
      reply: { Index: number };
    };
  };
  '/v1/client/allocation/{id}/stats': {
    /** Read the resource usage of the tasks of an allocation. */
    get: {
      parameters: {
        id: string;
        /** Returns only the usage of this task. */
        task?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: AllocResourceUsage;
    };
  };
  '/v1/client/allocation/{id}/stats/history': {
    /** Read the CPU and memory usage of an allocation during the last hour. */
    get: {
      parameters: {
        id: string;
        /** Default: the sum of all tasks. */
        task?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: UsageHistory;
    };
  };
  '/v1/client/fs/cat/{id}': {
    /** Read a file of an allocation. */
    get: {
      parameters: {
        id: string;
        path: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
  };
  '/v1/client/fs/logs/{id}': {
    /** Read or follow the output of a task. */
    get: {
      parameters: {
        id: string;
        task: string;
        type: 'stdout' | 'stderr';
        follow?: boolean;
        /** Resumes at `offset` in the log file with this number, or with the next file if it is gone. */
        file?: number;
        /** Whether to send the content as text, without frames. */
        plain?: boolean;
        /** Where `offset` counts from. Default: `start`. */
        origin?: 'start' | 'end';
        offset?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      stream: StreamFrame;
    };
  };
  '/v1/client/fs/ls/{id}': {
    /** List the files in a directory of an allocation. */
    get: {
      parameters: {
        id: string;
        /** Default: `/`. */
        path?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly AllocFileInfo[];
    };
  };
  '/v1/client/fs/readat/{id}': {
    /** Read part of a file of an allocation. */
    get: {
      parameters: {
        id: string;
        path: string;
        offset?: number;
        /** Number of bytes. Default: up to the end. */
        limit?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
  };
  '/v1/client/fs/stat/{id}': {
    /** Read the metadata of a file of an allocation. */
    get: {
      parameters: {
        id: string;
        path: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: AllocFileInfo;
    };
  };
  '/v1/client/fs/stream/{id}': {
    /** Read and follow a file of an allocation. */
    get: {
      parameters: {
        id: string;
        path: string;
        /** Default: `true`. */
        follow?: boolean;
        /** Whether to send the content as text, without frames. */
        plain?: boolean;
        /** Where `offset` counts from. Default: `start`. */
        origin?: 'start' | 'end';
        offset?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      stream: StreamFrame;
    };
  };
  '/v1/client/gc': {
    /** Remove the data of terminal allocations from a node. */
    get: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
    /** Remove the data of terminal allocations from a node. */
    put: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/client/identity': {
    /** Read the claims of the identity of a node. */
    get: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: NodeIdentityResponse;
    };
  };
  '/v1/client/identity/renew': {
    /** Make a node renew its identity. */
    put: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body?: NodeIdentityRenewRequest;
      reply: {};
    };
  };
  '/v1/client/metadata': {
    /** Read the metadata of a node. */
    get: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: NodeMetaResponse;
    };
    /** Set or unset keys in the metadata of a running node. */
    post: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: NodeMetaApplyRequest;
      reply: NodeMetaResponse;
    };
  };
  '/v1/client/stats': {
    /** Read the resource usage of a node. */
    get: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: HostStats;
    };
  };
  '/v1/client/stats/history': {
    /** Read the CPU and memory usage of a node during the last hour. */
    get: {
      parameters: {
        /** Default: the node that receives the request. */ node_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: UsageHistory;
    };
  };
  '/v1/deployment/allocation-health/{id}': {
    /** Set the health of allocations of a deployment. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: DeploymentAllocHealthRequest;
      reply: DeploymentUpdateResponse;
    };
  };
  '/v1/deployment/allocations/{id}': {
    /** List the allocations of a deployment. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly AllocationListStub[];
    };
  };
  '/v1/deployment/fail/{id}': {
    /** Mark a deployment as failed. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: DeploymentUpdateResponse;
    };
  };
  '/v1/deployment/pause/{id}': {
    /** Pause or resume a deployment. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: DeploymentPauseRequest;
      reply: DeploymentUpdateResponse;
    };
  };
  '/v1/deployment/promote/{id}': {
    /** Promote the canaries of a deployment. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: DeploymentPromoteRequest;
      reply: DeploymentUpdateResponse;
    };
  };
  '/v1/deployment/unblock/{id}': {
    /** Do nothing: only deployments of several regions can be blocked. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: DeploymentUnblockRequest;
      reply: DeploymentUpdateResponse;
    };
  };
  '/v1/deployment/{id}': {
    /** Read a deployment. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Deployment;
    };
  };
  '/v1/deployments': {
    /** List deployments in order of creation. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly Deployment[];
    };
  };
  '/v1/evaluation/{id}': {
    /** Read an evaluation. */
    get: {
      parameters: {
        id: string;
        related?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Evaluation;
    };
  };
  '/v1/evaluation/{id}/allocations': {
    /** List the allocations that an evaluation created or changed. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly AllocationListStub[];
    };
  };
  '/v1/evaluations': {
    /** List evaluations in order of creation. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        job?: string;
        status?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly Evaluation[];
    };
    /** Delete evaluations while scheduling is paused. */
    delete: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: EvalDeleteRequest;
      reply: EvalDeleteResponse;
    };
  };
  '/v1/evaluations/count': {
    /** Count evaluations. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        job?: string;
        status?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: EvalCountResponse;
    };
  };
  '/v1/event/recent': {
    /** List the recent events of jobs, nodes and servers, the newest first. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Maximum number of events. Default: all. */
        limit?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly RecentEvent[];
    };
  };
  '/v1/event/stream': {
    /** Stream changes of jobs, evaluations, allocations, nodes, node pools, volumes, plugins, variables and ACL objects. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Starts with the write that has this index. */
        index?: number;
        /** Such as `Job`, or `Job:web` for one object. Default: all. */
        topic?: readonly string[];
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      stream: Events;
    };
  };
  '/v1/job/{id}': {
    /** Register the job with this id. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobRegisterRequest;
      reply: JobRegisterResponse;
    };
    /** Read a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Job;
    };
    /** Stop or purge a job. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        purge?: boolean;
        eval_priority?: number;
        no_shutdown_delay?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: JobRegisterResponse;
    };
  };
  '/v1/job/{id}/action': {
    /** Run an action of a job in one of its tasks. */
    get: {
      parameters: {
        id: string;
        allocID: string;
        action: string;
        task: string;
        /** Whether to allocate a pseudo-terminal. */
        tty?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      input: ExecStreamingInput;
      stream: ExecStreamingOutput;
    };
  };
  '/v1/job/{id}/actions': {
    /** List the actions of the tasks of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly JobAction[];
    };
  };
  '/v1/job/{id}/allocations': {
    /** List the allocations of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Whether to include those of earlier jobs with the same id. */
        all?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly AllocationListStub[];
    };
  };
  '/v1/job/{id}/deployment': {
    /** Read the newest deployment of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Deployment | null;
    };
  };
  '/v1/job/{id}/deployments': {
    /** List the deployments of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Whether to include those of earlier jobs with the same id. */
        all?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly Deployment[];
    };
  };
  '/v1/job/{id}/dispatch': {
    /** Run a parameterized job with a payload and metadata. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** A second request with the same text launches nothing. */
        idempotency_token?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobDispatchRequest;
      reply: JobDispatchResponse;
    };
  };
  '/v1/job/{id}/dispatch/payload': {
    /** Run a parameterized job with the body of the request as its payload. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** A second request with the same text launches nothing. */
        idempotency_token?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: JobDispatchResponse;
    };
  };
  '/v1/job/{id}/evaluate': {
    /** Create a new evaluation for a job. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body?: JobEvaluateRequest;
      reply: JobRegisterResponse;
    };
  };
  '/v1/job/{id}/evaluations': {
    /** List the evaluations of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly Evaluation[];
    };
  };
  '/v1/job/{id}/health': {
    /** Read whether a job needs attention, and why. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobHealth;
    };
  };
  '/v1/job/{id}/periodic/force': {
    /** Launch a periodic job now. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: PeriodicForceResponse;
    };
  };
  '/v1/job/{id}/plan': {
    /** Plan the registration of a job. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobPlanRequest;
      reply: JobPlanResponse;
    };
  };
  '/v1/job/{id}/revert': {
    /** Revert a job to an older version. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobRevertRequest;
      reply: JobRegisterResponse;
    };
  };
  '/v1/job/{id}/scale': {
    /** Change the count of a group. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: ScalingRequest;
      reply: JobRegisterResponse;
    };
    /** Read the desired and actual counts of the groups of a job, and their scaling events. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobScaleStatusResponse;
    };
  };
  '/v1/job/{id}/services': {
    /** List the instances of the services of a job. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ServiceRegistration[];
    };
  };
  '/v1/job/{id}/stable': {
    /** Mark a version of a job as stable or not. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobStabilityRequest;
      reply: WriteMeta;
    };
  };
  '/v1/job/{id}/submission': {
    /** Read the source of a job version. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        version?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobSubmission;
    };
  };
  '/v1/job/{id}/summary': {
    /** Count the allocations of a job by group and status. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobSummary;
    };
  };
  '/v1/job/{id}/usage/history': {
    /** Read the CPU and memory usage of a job and its children during the last hour. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: UsageHistory;
    };
  };
  '/v1/job/{id}/versions': {
    /** List the stored versions of a job, the newest first. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Whether to compare the versions. */
        diffs?: boolean;
        /** Tag of the version to compare all with. Default: the next older one of each. */
        diff_tag?: string;
        /** The same by number. */
        diff_version?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobVersionsResponse;
    };
  };
  '/v1/job/{id}/versions/{tag}/tag': {
    /** Give a version of a job a tag. */
    put: {
      parameters: {
        id: string;
        tag: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: TagVersionRequest;
      reply: VersionTagResponse;
    };
    /** Remove a tag from a version of a job. */
    delete: {
      parameters: {
        id: string;
        tag: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: VersionTagResponse;
    };
  };
  '/v1/jobs': {
    /** List jobs. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        meta?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly JobListStub[];
    };
    /** Register a job; requires permission in its namespace. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobRegisterRequest;
      reply: JobRegisterResponse;
    };
  };
  '/v1/jobs/counts': {
    /** Count the jobs of each status. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** By `health`, launched jobs do not count. Default: `status`. */
        by?: 'status' | 'health';
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly JobCount[];
    };
  };
  '/v1/jobs/health': {
    /** List jobs with their health. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Only jobs with one of these statuses, separated by commas. */
        status?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly JobHealth[];
    };
  };
  '/v1/jobs/parse': {
    /** Convert a job file to JSON. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobsParseRequest;
      reply: JobInput;
    };
  };
  '/v1/jobs/statuses': {
    /** List jobs with the status of their allocations, the latest change first. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        include_children?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly JobStatusesJob[];
    };
    /** Read the status of the allocations of some jobs. */
    post: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      body: JobStatusesRequest;
      reply: readonly JobStatusesJob[];
    };
  };
  '/v1/jobs/usage': {
    /** List jobs with their current CPU and memory usage. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Only the rows with these IDs, at most 100. */
        id?: readonly string[];
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly JobUsage[];
    };
  };
  '/v1/join-token/{id}': {
    /** Revoke a join token and its introductions. Servers and registered nodes stay. */
    delete: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: JoinToken;
    };
  };
  '/v1/join-tokens': {
    /** List the join tokens, without their secrets. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly JoinToken[];
    };
    /** Create a token with which servers or clients join the region. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: JoinTokenRequest;
      reply: NewJoinToken;
    };
  };
  '/v1/join/ca': {
    /** Read a server's CAs, time, region and version before joining. */ get: { parameters: {}; reply: JoinCA };
  };
  '/v1/join/enroll': {
    /** Exchange a join token for a certificate and the region's settings. */
    put: { parameters: {}; body: EnrollmentRequest; reply: Enrollment };
  };
  '/v1/join/renew': {
    /** Exchange the secret of a registered node for a certificate, after the last one has expired. */
    put: { parameters: {}; body: CertificateRenewalRequest; reply: CertificateRenewal };
  };
  '/v1/join/status/{id}': {
    /** Read the region's ID and servers, and whether it sees the node or server with this full ID. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: JoinStatus;
    };
  };
  '/v1/metrics': {
    /** Read the metrics of this agent. */ get: { parameters: { format?: 'prometheus' }; reply: MetricsSummary };
  };
  '/v1/namespace': {
    /** Create or replace a namespace. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: NamespaceInput;
    };
  };
  '/v1/namespace/{name}': {
    /** Read a namespace. */
    get: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Namespace;
    };
    /** Create or replace the namespace with this name. */
    put: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: NamespaceInput;
    };
    /** Delete a namespace; all its jobs must be dead. */
    delete: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/namespaces': {
    /** List the namespaces in which the caller has any permission. */
    get: {
      parameters: {
        /** Returns only objects whose id starts with this text. */ prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly Namespace[];
    };
  };
  '/v1/node/pool/{name}': {
    /** Read a node pool. */
    get: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: NodePool;
    };
    /** Create or replace the node pool with this name. */
    put: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: NodePoolInput;
    };
    /** Delete an unused node pool. */
    delete: {
      parameters: {
        name: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/node/pool/{name}/jobs': {
    /** List the jobs of a node pool. */
    get: {
      parameters: {
        name: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly JobListStub[];
    };
  };
  '/v1/node/pool/{name}/nodes': {
    /** List the nodes of a node pool. */
    get: {
      parameters: {
        name: string;
        os?: boolean;
        resources?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly NodeListStub[];
    };
  };
  '/v1/node/pools': {
    /** List the node pools that the caller may read. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly NodePool[];
    };
    /** Create or replace a node pool; requires permission for this pool. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: NodePoolInput;
    };
  };
  '/v1/node/{id}': {
    /** Read a client node. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Node;
    };
  };
  '/v1/node/{id}/allocations': {
    /** List the allocations of a node in the namespaces that the caller may read. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly Allocation[];
    };
  };
  '/v1/node/{id}/drain': {
    /** Start, change or cancel the drain of a node. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: NodeDrainRequest;
      reply: NodeChange;
    };
  };
  '/v1/node/{id}/eligibility': {
    /** Change the scheduling eligibility of a node. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: NodeEligibilityRequest;
      reply: NodeChange;
    };
  };
  '/v1/node/{id}/evaluate': {
    /** Create new evaluations for the jobs on a node. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: NodeChange;
    };
  };
  '/v1/node/{id}/evict': {
    /** End the access of a node, given by ID, prefix or name, and list the secrets that it could read. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: NodeEviction;
    };
  };
  '/v1/node/{id}/purge': {
    /** Purge a node. */
    put: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: NodeChange;
    };
  };
  '/v1/nodes': {
    /** List the client nodes of the region. */
    get: {
      parameters: {
        os?: boolean;
        resources?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly NodeListStub[];
    };
  };
  '/v1/nodes/counts': {
    /** Count the client nodes in each condition. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly NodeCount[];
    };
  };
  '/v1/nodes/usage': {
    /** List nodes with their current CPU and memory usage. */
    get: {
      parameters: {
        /** Only the rows with these IDs, at most 100. */ id?: readonly string[];
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly NodeUsage[];
    };
  };
  '/v1/openapi.json': {
    /** Describe the API. */ get: { parameters: {}; reply: Readonly<Record<string, unknown>> };
  };
  '/v1/operator/autopilot/configuration': {
    /** Read the autopilot configuration. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: AutopilotConfiguration;
    };
    /** Replace the autopilot configuration. */
    put: {
      parameters: {
        /** Writes only if the object still has this index. */ cas?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: AutopilotConfigurationInput;
      reply: boolean;
    };
  };
  '/v1/operator/autopilot/health': {
    /** Show the health of the servers of the region. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: OperatorHealthReply;
    };
  };
  '/v1/operator/backup/keys': {
    /** Export the keys and settings with which new servers can take over this server's region. */
    put: { parameters: {}; reply: BackupKeys };
  };
  '/v1/operator/backup/verified': {
    /** Record that a backup has been made and verified. */
    put: {
      parameters: {
        /** When it was made, in Unix milliseconds. Default: now. */ created?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/operator/ca/rotation': {
    /** Check that the servers can rotate their CA, and read how far they are. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: CARotationStatus;
    };
    /** Move the servers by at most one stage of a rotation. Renew all clients after each stage. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: CARotationRequest;
      reply: CARotationProgress;
    };
  };
  '/v1/operator/import': {
    /** Import objects of one kind from Nomad, with their IDs, secrets and history. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ImportRequest;
      reply: readonly ImportResult[];
    };
    /** List the keys of the imported objects of one kind that still exist; of jobs, those that are held. */
    get: {
      parameters: {
        /** The kind of objects. */
        kind?:
          | 'node-pools'
          | 'namespaces'
          | 'scheduler-configuration'
          | 'acl-policies'
          | 'acl-roles'
          | 'acl-tokens'
          | 'auth-methods'
          | 'binding-rules'
          | 'variables'
          | 'host-volumes'
          | 'jobs'
          | 'volume-claims'
          | 'csi-holds'
          | 'csi-volumes';
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly string[];
    };
  };
  '/v1/operator/import/held': {
    /** List the imported jobs that wait for their release. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly HeldJob[];
    };
  };
  '/v1/operator/import/release': {
    /** Let held jobs run. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
      body: ReleaseRequest;
      reply: readonly ReleaseResult[];
    };
  };
  '/v1/operator/keyring/key/{id}': {
    /** Delete an old root key that is not in use. */
    delete: { parameters: { id: string; force?: boolean }; reply: WriteMeta };
  };
  '/v1/operator/keyring/keys': {
    /** List the root keys, without their secret parts. */ get: { parameters: {}; reply: readonly RootKeyMeta[] };
  };
  '/v1/operator/keyring/rotate': {
    /** Create a new root key, which signs the tokens of tasks and encrypts variables. */
    put: {
      parameters: {
        /** Whether to encrypt all variables with the new key. */ full?: boolean;
        /** From when on the key is used, Unix time in nanoseconds. Default: now. */
        publish_time?: number | bigint;
      };
      reply: KeyringRotateResponse;
    };
  };
  '/v1/operator/license': {
    /** Answer that there is no license. */ get: { parameters: {} };
  };
  '/v1/operator/raft/configuration': {
    /** List the servers that share the state of the region. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: RaftConfiguration;
    };
  };
  '/v1/operator/raft/peer': {
    /** Remove a server from the storage of the region. */
    delete: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/operator/raft/transfer-leadership': {
    /** Transfer leadership to another server. */
    put: {
      parameters: {
        /** The next leader. */ id?: string;
        /** Its RPC address, instead of its id. */
        address?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: LeadershipTransferResponse;
    };
  };
  '/v1/operator/scheduler/configuration': {
    /** Read the scheduler configuration of the region. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: SchedulerConfigurationResponse;
    };
    /** Replace the scheduler configuration of the region. */
    put: {
      parameters: {
        /** Writes only if the object still has this index. */ cas?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: SchedulerConfigurationInput;
      reply: SchedulerSetConfigurationResponse;
    };
  };
  '/v1/operator/snapshot': {
    /** Save a snapshot of the state of the region. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
    /** Restore the state of the region from a snapshot. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
    };
  };
  '/v1/operator/state/unreadable': {
    /** List the stored rows that cannot be read. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly UnreadableRow[];
    };
    /** Delete a stored row that cannot be read. */
    delete: {
      parameters: {
        /** Table of the row. */ table?: string;
        /** Key of the row. */
        key?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/plugin/csi/{id}': {
    /** Read a CSI plugin. */
    get: {
      parameters: {
        id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: CSIPlugin;
    };
  };
  '/v1/plugins': {
    /** List the plugins of a type. */
    get: {
      parameters: {
        type?: 'csi';
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly CSIPluginListStub[];
    };
  };
  '/v1/regions': {
    /** List the regions with an alive server. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly string[];
    };
  };
  '/v1/scaling/policies': {
    /** List the scaling policies of jobs. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        job?: string;
        type?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly ScalingPolicyListStub[];
    };
  };
  '/v1/scaling/policy/{id}': {
    /** Read a scaling policy. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: JobScalingPolicy;
    };
  };
  '/v1/search': {
    /** Find objects by the prefix of their id. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: SearchRequest;
      reply: SearchResponse;
    };
  };
  '/v1/search/fuzzy': {
    /** Find objects by a part of their name. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: FuzzySearchRequest;
      reply: FuzzySearchResponse;
    };
  };
  '/v1/service/{path}': {
    /** List the instances of a service. */
    get: {
      parameters: {
        path: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Number of instances to return, and a text such as `2|web`: the same text selects the same ones. */
        choose?: string;
        /** Whether to leave out instances that are not healthy. With either value, instances have the field `Health`. Default: the agent's `service_discovery.only_healthy`. */
        healthy?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly ServiceRegistration[];
    };
    /** Delete an instance of a service; the path is its name and its id. */
    delete: {
      parameters: {
        path: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: null;
    };
  };
  '/v1/services': {
    /** List the names and tags of all services. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Whether to leave out instances that are not healthy. With either value, instances have the field `Health`. Default: the agent's `service_discovery.only_healthy`. */
        healthy?: boolean;
        /** With `false`, the lists of tags are empty, and without `healthy=true` a blocking query waits only for services to appear or disappear. */
        tags?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly ServiceRegistrationListStub[];
    };
  };
  '/v1/status/leader': {
    /** Read the RPC address of the leader. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: string;
    };
  };
  '/v1/status/peers': {
    /** List the RPC addresses of the servers in the region. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: readonly string[];
    };
  };
  '/v1/system/gc': {
    /** Run garbage collection. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
    };
  };
  '/v1/system/reconcile/summaries': {
    /** Do nothing, because job summaries are computed on request. */
    put: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
      };
    };
  };
  '/v1/upload/{digest}': {
    /** Store an upload on a majority of the servers. */
    put: {
      parameters: {
        digest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Its size in bytes. */
        size?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: Upload;
    };
    /** Download the content of an upload. */
    get: {
      parameters: {
        digest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
    };
    /** Delete an upload that no job version names. */
    delete: {
      parameters: {
        digest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/upload/{digest}/renew': {
    /** Keep an upload for a job that follows; 404 if it must be stored first. */
    put: {
      parameters: {
        digest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Its size in bytes. */
        size?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: Upload;
    };
  };
  '/v1/uploads': {
    /** List uploads, with the jobs that name them. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly UploadStub[];
    };
  };
  '/v1/usage/history': {
    /** Read the CPU and memory usage of the region during the last hour. */
    get: {
      parameters: {
        /** Region that answers. Default: that of the agent. */ region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: UsageHistory;
    };
  };
  '/v1/validate/job': {
    /** Validate a job. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: JobRegisterRequest;
      reply: JobValidateResponse;
    };
  };
  '/v1/var/{path}': {
    /** Read a variable. */
    get: {
      parameters: {
        path: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: Variable;
    };
    /** Create a variable, or replace its items; acquire, renew or release its lock. */
    put: {
      parameters: {
        path: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Writes only if the object still has this index. */
        cas?: number;
        /** Without a value. Only one of them, and not with `cas`. */
        'lock-acquire'?: string;
        /** Without a value. Only one of them, and not with `cas`. */
        'lock-renew'?: string;
        /** Without a value. Only one of them, and not with `cas`. */
        'lock-release'?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: VariableInput;
      reply: Variable;
    };
    /** Delete a variable. */
    delete: {
      parameters: {
        path: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Writes only if the object still has this index. */
        cas?: number;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body?: VariableInput;
    };
  };
  '/v1/vars': {
    /** List variables without their items. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly VariableMetadata[];
    };
  };
  '/v1/volume/csi/{id}': {
    /** Read a CSI volume. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: CSIVolume;
    };
    /** Register existing storage as CSI volumes, or update them. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: CSIVolumeRequest;
      reply: CSIVolumeWriteResponse;
    };
    /** Deregister an unused CSI volume, and keep its storage. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Even if it cannot be detached. */
        force?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/volume/csi/{id}/create': {
    /** Create CSI volumes with their storage, or update them. */
    put: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: CSIVolumeRequest;
      reply: CSIVolumeWriteResponse;
    };
  };
  '/v1/volume/csi/{id}/delete': {
    /** Delete an unused CSI volume with its storage. The header `X-Nomad-CSI-Secrets` adds secrets. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/volume/csi/{id}/detach': {
    /** Detach a CSI volume from a node that no longer uses it. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        node: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
  '/v1/volume/host/create': {
    /** Create a volume on a node. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: HostVolumeRequest;
      reply: HostVolumeCreateResponse;
    };
  };
  '/v1/volume/host/create/{rest}': {
    /** Create a volume, and ignore the rest of the path. */
    put: {
      parameters: {
        rest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: HostVolumeRequest;
      reply: HostVolumeCreateResponse;
    };
  };
  '/v1/volume/host/register': {
    /** Offer a directory of a node as a volume. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: HostVolumeRequest;
      reply: HostVolumeCreateResponse;
    };
  };
  '/v1/volume/host/register/{rest}': {
    /** Register a volume, and ignore the rest of the path. */
    put: {
      parameters: {
        rest: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: HostVolumeRequest;
      reply: HostVolumeCreateResponse;
    };
  };
  '/v1/volume/host/{id}': {
    /** Read a volume of a node. */
    get: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: HostVolume;
    };
    /** Delete a volume of a node, with its content. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        force?: boolean;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: WriteMeta;
    };
  };
  '/v1/volumes': {
    /** List the volumes of a type; filters and pages apply to the type csi. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        type?: 'host' | 'csi';
        node_id?: string;
        node_pool?: string;
        plugin_id?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        /** Returns only objects that match this expression. */
        filter?: string;
        /** Number of objects on a page; 0 for all. */
        per_page?: number;
        /** Starts at this object, which `X-Nomad-NextToken` of the previous page names. */
        next_token?: string;
        /** Whether to return the newest objects first. */
        reverse?: boolean;
      };
      reply: readonly HostVolumeStub[] | readonly CSIVolumeListStub[];
    };
    /** Register CSI volumes, or update them. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: CSIVolumeRequest;
      reply: CSIVolumeWriteResponse;
    };
  };
  '/v1/volumes/claim/{id}': {
    /** Delete a claim, so that its group may use another volume. */
    delete: {
      parameters: {
        id: string;
        /** Namespace; `*` for all in lists. Default: `default`. */
        namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      reply: WriteMeta;
    };
  };
  '/v1/volumes/claims': {
    /** List the volumes that groups have claimed with `sticky`. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Returns only objects whose id starts with this text. */
        prefix?: string;
        job_id?: string;
        task_group?: string;
        volume_name?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
        /** Waits until the data is newer than this index. */
        index?: number;
        /** Longest time to wait, such as `60s`. Default: 5 minutes. */
        wait?: string;
      };
      reply: readonly TaskGroupHostVolumeClaim[];
    };
  };
  '/v1/volumes/external': {
    /** List the volumes in the storage system of a CSI plugin. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        plugin_id: string;
        per_page?: number;
        /** `NextToken` of the previous page. */
        next_token?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: CSIVolumeListExternalResponse;
    };
  };
  '/v1/volumes/snapshot': {
    /** List the snapshots of a CSI plugin. The header `X-Nomad-CSI-Secrets` adds secrets. */
    get: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        plugin_id: string;
        per_page?: number;
        /** `NextToken` of the previous page. */
        next_token?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
        /** Whether any server may answer, not only the leader. */
        stale?: boolean;
      };
      reply: CSISnapshotResponse;
    };
    /** Take snapshots of CSI volumes. The header `X-Nomad-CSI-Secrets` adds secrets. */
    put: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
      body: CSISnapshotRequest;
      reply: CSISnapshotResponse;
    };
    /** Delete a snapshot of a CSI volume. The header `X-Nomad-CSI-Secrets` adds secrets. */
    delete: {
      parameters: {
        /** Namespace; `*` for all in lists. Default: `default`. */ namespace?: string;
        plugin_id: string;
        snapshot_id: string;
        /** Region that answers. Default: that of the agent. */
        region?: string;
      };
    };
  };
}
