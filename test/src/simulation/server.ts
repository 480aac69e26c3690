import { AgentAddresses, AgentHost, AgentIdentity, serverRoleModule } from '@steppe/agent/di';
import { defaultAgentConfig } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import type { CsiCall, CsiResult } from '@steppe/domain/csi/internal';
import { Membership } from '@steppe/gossip/di';
import { NodeRegistry, SchedulerThreads, SchedulingService, type SchedulerThreadPort } from '@steppe/region';
import {
  CsiAttachments,
  CsiPluginCalls,
  DeploymentService,
  EvaluationRouter,
  LeaderSchedulingClient,
  loadCsiOperations,
  NodeDrainer,
  PeriodicLauncher,
  RegionLineage,
  RestartSlots,
  SchedulerSettings,
  WaitRepair,
} from '@steppe/region/internal';
import { ReverseSessions, RpcClient } from '@steppe/rpc/di';
import { noMetrics } from '@steppe/runtime';
import { Clock, Logger, Metrics, Random } from '@steppe/runtime/di';
import { DefaultWorkerPool, EvalSource, PlannerBackend, schedulerModule } from '@steppe/scheduler/di';
import { EngineStateStore, SingleServerLeadership, type StateImage } from '@steppe/state';
import { DefaultLeadership, stateModule, StateOptions } from '@steppe/state/di';
import { Container, type ServiceIdentifier } from 'inversify';
import { inProcessThread } from './scheduler-thread.js';
import { SimulatedEngine, type CommitModel } from './storage.js';
import { DAY, MINUTE, type RegionTime } from './time.js';
import { WatchedAttempts, type Sight } from './watched-attempts.js';

interface ServerDeps {
  readonly time: RegionTime;
  readonly random: Random;
  /** For the IDs of terms, which must not change the other choices of a seed. */
  readonly termRandom: Random;
  readonly logger: Logger;
  /** Which evaluations run in the scheduler thread. */
  readonly inThread: 'none' | 'all' | 'large' | 'some';
  readonly didSee: (sight: Sight) => void;
  readonly tracksRejections: boolean;
  readonly commit: CommitModel;
  /** Stands between the workers and the leader. */
  readonly intercept: (backend: PlannerBackend, clock: Clock) => PlannerBackend;
  readonly send: (nodeId: string, call: CsiCall) => Promise<CsiResult>;
}

const CONFIG = defaultAgentConfig();
export const REJECTION_TRACKER = { enabled: true, nodeThreshold: 2, nodeWindowMs: 5 * MINUTE };
const TRACKING_CONFIG = { ...CONFIG, server: { ...CONFIG.server, planRejectionTracker: REJECTION_TRACKER } };
const ADDRESS = '192.0.2.1:4647';
const WORKERS = 3;
const NO_MEMBERS: readonly never[] = [];

/** Stand-ins for the agent's process and network. */
const SURROUNDINGS: readonly (readonly [ServiceIdentifier, object])[] = [
  [AgentIdentity, { serverId: 'server', name: 'server', region: 'global' }],
  [AgentAddresses, { rpc: ADDRESS, peer: ADDRESS }],
  [AgentHost, { cpuCount: WORKERS }],
  [Membership, { members: () => NO_MEMBERS }],
  [RpcClient, {}],
  [ReverseSessions, { onDidChange: () => undefined }],
  [Metrics, noMetrics],
];

/** In the order of their start. */
const SERVICES: readonly ServiceIdentifier<{ start(options: { signal: AbortSignal }): Promise<void> }>[] = [
  EngineStateStore,
  RegionLineage,
  SchedulerSettings,
  SchedulingService,
  SchedulerThreads,
  DefaultLeadership,
  DefaultWorkerPool,
  NodeRegistry,
  WaitRepair,
  NodeDrainer,
  DeploymentService,
  PeriodicLauncher,
  RestartSlots,
  CsiAttachments,
];

/** The process of a leader, wired by the production modules with the default configuration. */
export class Server {
  /** A dead server runs no timers and commits nothing, so calls to it never return. */
  isAlive = true;
  readonly #container = new Container();
  readonly #services = new Map<ServiceIdentifier, unknown>();
  #csiOperations: ReturnType<typeof loadCsiOperations> | undefined;

  constructor(image: StateImage, deps: ServerDeps) {
    const { time, random, logger, inThread, didSee, tracksRejections, commit, intercept, send } = deps;
    const container = this.#container;
    const clock = time.createClock(this, time.clock);
    container.load(stateModule, schedulerModule, serverRoleModule);
    for (const [token, value] of SURROUNDINGS) container.bind(token).toConstantValue(value);
    container.bind(AgentConfig).toConstantValue(tracksRejections ? TRACKING_CONFIG : CONFIG);
    container.bind(Random).toConstantValue(random);
    container.bind(Logger).toConstantValue(logger);
    container.bind(Clock).toConstantValue(clock).whenNoParent(holdsLeases);
    container.bind(Clock).toConstantValue(time.createClock(this, time.polling)).whenParent(holdsLeases);
    container.rebind(StateOptions).toConstantValue({
      engine: 'other',
      create: (server) => ({
        engine: new SimulatedEngine(image, clock, commit),
        leadership: new SingleServerLeadership(server, { logger }),
      }),
    });
    container.onActivation(EvalSource, (_, source) => withLongPolls(source));
    container
      .rebind(PlannerBackend)
      .toDynamicValue((context) => intercept(context.get(LeaderSchedulingClient), clock))
      .inSingletonScope();
    const spawn =
      inThread === 'none'
        ? undefined
        : (): SchedulerThreadPort => inProcessThread({ clock, random, unwrittenPlans: new WatchedAttempts(didSee) });
    container
      .rebind(SchedulerThreads)
      .toConstantValue(new SchedulerThreads({ state: this.get(EngineStateStore), spawn, clock, logger }));
    const ofDuty = { state: this.get(EngineStateStore), leadership: this.get(DefaultLeadership), clock, logger };
    container.rebind(EvaluationRouter).toConstantValue(
      new EvaluationRouter({
        ...ofDuty,
        random,
        threads: this.get(SchedulerThreads),
        unwrittenPlans: new WatchedAttempts(didSee),
        ...(inThread !== 'large' && { isQuick: (job) => inThread === 'some' && job?.type === 'service' }),
      }),
    );
    container.rebind(RegionLineage).toConstantValue(new RegionLineage({ ...ofDuty, random: deps.termRandom }));
    const sendIfAlive: typeof send = (...call) => (this.isAlive ? send(...call) : new Promise(() => undefined));
    container
      .rebind(CsiPluginCalls)
      .toConstantValue(new CsiPluginCalls({ state: this.get(EngineStateStore), clock, send: sendIfAlive }));
  }

  csiOperations(): ReturnType<typeof loadCsiOperations> {
    const deps = { state: this.get(EngineStateStore), clock: this.get(Clock), calls: this.get(CsiPluginCalls) };
    return (this.#csiOperations ??= loadCsiOperations(deps));
  }

  get<T>(token: ServiceIdentifier<T>): T {
    if (!this.#services.has(token)) this.#services.set(token, this.#container.get(token));
    return this.#services.get(token) as T;
  }

  async start(): Promise<void> {
    const { signal } = new AbortController();
    for (const token of SERVICES) await this.get(token).start({ signal });
  }
}

const holdsLeases = ({ serviceIdentifier }: { readonly serviceIdentifier: ServiceIdentifier }): boolean =>
  serviceIdentifier === NodeRegistry || serviceIdentifier === RestartSlots;

/** Idle workers would otherwise keep asking. */
const withLongPolls = (source: EvalSource): EvalSource => ({
  dequeue: (types, options) => source.dequeue(types, { ...options, longPollMs: DAY }),
  ack: (id, token) => source.ack(id, token),
  nack: (id, token) => source.nack(id, token),
});
