import type { ServiceIdentifier } from 'inversify';
import { pointName, serviceName } from './service-names.js';

// Services are listed by name, because the worker does not contain all packages.

/** The tokens that are symbols, but have a class as their type. */
const CLASSES: ReadonlySet<string> = new Set([
  'Agent',
  'DefaultClientRuntime',
  'DefaultMembership',
  'DefaultMetrics',
  'DefaultWorkerPool',
  'EvalBroker',
  'HeapSampler',
  'RegionScheduling',
  'ReverseLink',
  'RpcServer',
  'StallWatch',
]);

/** The required members of interfaces. They cannot be read from the built-in classes, which may have more members. */
const INTERFACES = {
  AgentAddresses: 'gossipHost http rpcBound rpcPort rpc rpcHost peer',
  AllocLink: 'disks restartSlots addresses clientAllocs allocations signIdentities updateAllocs',
  ClientRuntime:
    'nodeId nodeSecret node servers setServers allocations files usage task checks restart signal metadata hostUsage collect collectAll stats region fingerprintProblem pendingRegistration heartbeatProblem stall onDidContact rememberedServers connect dynamicMetadata applyMetadata identityClaims renewIdentity isRefused heldBack exportDisk deliverDisks stopTasks',
  Clock: 'now monotonic setTimer setTicker',
  ClusterView: 'members leader peers stateServers regions nodes node',
  GroupNetworks: 'create remove',
  HostMeter: 'read allocDisk',
  HttpErrorMapper: 'map',
  JobReader: 'jobs job',
  Leadership: 'isLeader leader peers term onDidChange',
  LogExporter: 'open',
  Logger: 'name trace debug info warn error isEnabled named with',
  LogHub:
    'level setLevel logger addSink addRecordSink openQueue nextSequence formats loggerLevels setLoggerLevel clearLoggerLevel subscribe subscribers',
  LogStream: 'logger hub history handler close',
  Membership: 'local members pruned join forceLeave leave keyring localKeys rttMs suspicions stats onDidChange',
  Metrics: 'incrCounter setGauge addSample',
  MetricsReader: 'latest cumulative',
  NodeKeys: 'keyOf',
  PlannerBackend: 'stateAt submitPlan updateEval createEval reblockEval',
  Profiler: 'cmdline profile past trace lookup names',
  Random: 'next uuid',
  ReverseSessions: 'get list onDidChange',
  RpcClient: 'call stream',
  SchedulingStore: 'stateAt write writeEvaluations canShareCommit state openEvaluations jobEvalIndex',
  ServerLink: 'register updateStatus ping',
  SourcePositions: 'frameOf frameAt',
  StateEngine: 'kind limits isWritable ageMs open append replace catchUp tail close',
  StateStore:
    'index engine limits isLoaded ageMs snapshot transact waitBeyond changeIndex catchUp onDidCommit commitsAfter replace',
  TargetResolver: 'resolve resolveAllocation',
  TaskApi: 'get onDidRestore handle',
  TaskCgroups: 'problem cores share planFor',
  TaskRegistry: 'register list overflow',
  TokenResolver: 'resolve',
  VolumeLink: 'volumes updateVolumes',
  WorkerPool: 'workers configuration reconfigure setLeading',
} as const;

/** This type lets a test compare the lists with the interfaces. */
export type ListedMembers = typeof INTERFACES;

/**
 * The members that every implementation of a service needs, or an empty list if they are not known. Contributions are
 * checked by contracts instead.
 * @param readInner - returns the built-in instance, or `undefined` if it is not known
 */
export function requiredMembers(service: ServiceIdentifier, readInner: () => unknown): readonly string[] {
  const membersOfInner = (): readonly string[] => membersOf(Object(readInner()) as object);
  if (typeof service === 'function')
    return [...new Set([...membersOf(Object(service.prototype) as object), ...membersOfInner()])];
  if (!serviceName(service).startsWith('@steppe/')) return [];
  const name = pointName(service);
  const listed: Readonly<Record<string, string>> = INTERFACES;
  return CLASSES.has(name) ? membersOfInner() : (listed[name.replace(/^Default/, '')]?.split(' ') ?? []);
}

/** The own and inherited members of a value, except those of `Object.prototype`. */
const membersOf = (value: object | null): readonly string[] =>
  value === null
    ? []
    : [...Object.getOwnPropertyNames(value).filter((key) => !(key in {})), ...membersOf(Reflect.getPrototypeOf(value))];
