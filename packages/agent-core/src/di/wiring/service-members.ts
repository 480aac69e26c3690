import type { ServiceIdentifier } from 'inversify';
import { isSameClassName, pointName, serviceName } from './service-names.js';

// Services are listed by name, because the worker does not contain all packages.

/**
 * The services whose wrappers inherit what they lack, because the agent needs members that some release did not have. Task
 * drivers do not belong here: a wrapper that restricts one must not gain its other methods.
 */
const GROWN_SERVICES = [
  'Agent',
  'AllocHealth',
  'ArtifactsHook',
  'ClientRuntime',
  'DefaultClientRuntime',
  'DefaultMembership',
  'DefaultMetrics',
  'DeploymentWatcher',
  'EngineStateStore',
  'EvalBroker',
  'HeapSampler',
  'Leadership',
  'MetricsRegistry',
  'NodeAllocations',
  'NodeRegistry',
  'ReverseLink',
  'RpcServer',
  'SchedulerThreads',
  'ServicesHook',
  'StateBackups',
  'StateEvents',
  'StateReads',
  'StateTable',
  'TemplatesHook',
];

/** The required members of interfaces, which the built-in classes cannot tell, because they may have more. */
const INTERFACES: Readonly<Record<string, string>> = {
  AgentAddresses: 'gossipHost http rpcBound rpcPort rpc rpcHost peer',
  AllocLink: 'clientAllocs allocations signIdentities updateAllocs',
  ClientRuntime:
    'nodeId nodeSecret node servers setServers allocations files usage task checks restart signal metadata hostUsage collect collectAll stats',
  Clock: 'now monotonic setTimer setTicker',
  ClusterView: 'members leader peers stateServers regions nodes node',
  GroupNetworks: 'create remove',
  HostMeter: 'read allocDisk',
  HttpErrorMapper: 'map',
  Leadership: 'isLeader leader peers term onDidChange',
  LogExporter: 'open',
  Logger: 'name trace debug info warn error isEnabled named with',
  LogHub:
    'level setLevel logger addSink addRecordSink openQueue nextSequence formats loggerLevels setLoggerLevel clearLoggerLevel subscribe subscribers',
  Membership: 'local members join forceLeave leave keyring localKeys rttMs suspicions stats onDidChange',
  Metrics: 'incrCounter setGauge addSample',
  MetricsReader: 'latest cumulative',
  NodeKeys: 'keyOf',
  PlannerBackend: 'stateAt submitPlan updateEval createEval reblockEval',
  Profiler: 'cmdline profile past trace lookup names',
  Random: 'next uuid',
  ReverseSessions: 'get list onDidChange',
  RpcClient: 'call stream',
  SchedulingStore: 'stateAt write writeEvaluations state openEvaluations jobEvalIndex',
  ServerLink: 'register updateStatus ping',
  SourcePositions: 'frameOf frameAt',
  StateEngine: 'kind limits isWritable ageMs open append replace catchUp tail close',
  StateStore: 'index engine ageMs snapshot transact waitBeyond catchUp onDidCommit commitsAfter replace',
  TargetResolver: 'resolve resolveAllocation',
  TaskApi: 'get handle',
  TaskCgroups: 'problem cores share planFor',
  TaskRegistry: 'register list overflow',
  TokenResolver: 'resolve',
  VolumeLink: 'volumes updateVolumes',
  WorkerPool: 'workers configuration reconfigure setLeading',
};

export const hasGrown = (service: ServiceIdentifier): boolean =>
  GROWN_SERVICES.some((name) => isSameClassName(name, pointName(service)));

/** The members that every implementation needs; `undefined` if they are not known. Contributions have contracts instead. */
export function requiredMembers(service: ServiceIdentifier): readonly string[] | undefined {
  if (typeof service === 'function') return membersOf(Object(service.prototype) as object);
  if (!serviceName(service).startsWith('@steppe/')) return undefined;
  return INTERFACES[pointName(service).replace(/^Default/, '')]?.split(' ');
}

/** Own and inherited members, without those of every object. */
export const membersOf = (value: object | null): readonly string[] =>
  value === null
    ? []
    : [...Object.getOwnPropertyNames(value).filter((key) => !(key in {})), ...membersOf(Reflect.getPrototypeOf(value))];
