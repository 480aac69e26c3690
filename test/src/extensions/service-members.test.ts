import { expect, test } from '@jest/globals';
import type { ListedMembers } from '@steppe/agent-core/internal';
import type { TokenResolver } from '@steppe/acl/di';
import type { AgentAddresses, HttpErrorMapper, TargetResolver } from '@steppe/agent-core/di';
import type {
  AllocLink,
  ClientRuntime,
  GroupNetworks,
  HostMeter,
  ServerLink,
  TaskApi,
  TaskCgroups,
  VolumeLink,
} from '@steppe/client/di';
import type { JobReader } from '@steppe/extension';
import type { Membership } from '@steppe/gossip/di';
import type { Captures, SourcePositions, TaskRegistry } from '@steppe/profiling';
import type { LogExporter, LogHub, LogStream } from '@steppe/log-stream/di';
import type { ClusterView } from '@steppe/region-api/di';
import type { NodeKeys, ReverseSessions, RpcClient } from '@steppe/rpc/di';
import type { Clock, Logger, Metrics, MetricsReader, Random } from '@steppe/runtime/di';
import type { PlannerBackend, SchedulingStore, WorkerPool } from '@steppe/scheduler/di';
import type { Leadership, StateEngine, StateStore } from '@steppe/state/di';

interface Services {
  AgentAddresses: AgentAddresses;
  AllocLink: AllocLink;
  ClientRuntime: ClientRuntime;
  Clock: Clock;
  ClusterView: ClusterView;
  GroupNetworks: GroupNetworks;
  HostMeter: HostMeter;
  HttpErrorMapper: HttpErrorMapper;
  JobReader: JobReader;
  Leadership: Leadership;
  LogExporter: LogExporter;
  Logger: Logger;
  LogHub: LogHub;
  LogStream: LogStream;
  Membership: Membership;
  Metrics: Metrics;
  MetricsReader: MetricsReader;
  NodeKeys: NodeKeys;
  PlannerBackend: PlannerBackend;
  /** An agent uses only the captures of a wrapper. */
  Profiler: Captures;
  Random: Random;
  ReverseSessions: ReverseSessions;
  RpcClient: RpcClient;
  SchedulingStore: SchedulingStore;
  ServerLink: ServerLink;
  SourcePositions: SourcePositions;
  StateEngine: StateEngine;
  StateStore: StateStore;
  TargetResolver: TargetResolver;
  TaskApi: TaskApi;
  TaskCgroups: TaskCgroups;
  TaskRegistry: TaskRegistry;
  TokenResolver: TokenResolver;
  VolumeLink: VolumeLink;
  WorkerPool: WorkerPool;
}

type Words<Text> = Text extends `${infer Word} ${infer Rest}` ? Word | Words<Rest> : Text;
type RequiredKeys<T> = { [Key in keyof T]-?: object extends Pick<T, Key> ? never : Key }[keyof T] & string;
type Differing<A, B> = (Exclude<A, B> | Exclude<B, A>) & string;
type Differences = {
  [Name in keyof ListedMembers]: `${Name}.${Differing<Words<ListedMembers[Name]>, RequiredKeys<Services[Name]>>}`;
}[keyof ListedMembers];

test('the members that an agent demands of a replacement are the required ones of its type', () => {
  // The compiler names each member that is in only one of the two.
  // oxlint-disable-next-line typescript/no-generated-empty-object-type -- it is empty while the two agree
  const differences: Record<Differences, never> = {};
  expect(differences).toEqual({});
});
