import type { Allocation, AllocReport, NodeCredentials, NodeRegistration } from '@steppe/domain';
import type { CsiClaimReply } from '@steppe/domain/csi/internal';
import { DISCONNECT_STOP_EVENT } from '@steppe/domain/internal';
import { AllocReports, NodeRegistry } from '@steppe/region';
import { CsiAttachments, NodeVolumes, RestartSlots } from '@steppe/region/internal';
import type { Timer } from '@steppe/runtime';
import { ALLOCATIONS, HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { isSteppeError, Secret } from '@steppe/values';
import { ModelMounts } from './csi/model-mounts.js';
import { CSI_LABEL } from './csi/volume-uses.js';
import { registrationOf, staticVolumes, type Machine } from './machine.js';
import { ModelTask } from './model-task.js';
import type { Network } from './network.js';
import { allocationsOn, hasEnded, isLive, versionOf } from './rows.js';
import type { Server } from './server.js';
import { MINUTE, SECOND } from './time.js';

const RETRY_MS = 5 * SECOND;
const RESTART_MS = 12 * SECOND;

let turns = 0;

/** A client agent: it registers, sends heartbeats, follows its allocations with a delay, and reports on them. */
export class ModelNode {
  readonly id: string;
  readonly tasks = new Map<string, ModelTask>();
  readonly mounts: ModelMounts;
  isConnected = true;
  connectionChangedAtMs = 0;
  /** Until when the leader has promised to wait for the agent; 0 once that is back. */
  awaitedUntilMs = 0;
  readonly #network: Network;
  readonly #credentials: NodeCredentials;
  readonly #unreported = new Set<ModelTask>();
  #machine: Machine = {};
  #plugin: ModelTask | undefined;
  #mustRegister = true;
  #isSyncDue = false;
  #isReporting = false;
  #heartbeat: Timer | undefined;
  #selfStop: Timer | undefined;

  constructor(id: string, network: Network) {
    this.id = id;
    this.#network = network;
    this.#credentials = { id, secret: new Secret(id) };
    this.mounts = new ModelMounts(this, network);
  }

  configure(settings: Machine): void {
    this.#machine = { ...this.#machine, ...settings };
    this.#mustRegister = true;
    this.#beatIn(0);
  }

  /** Called when the node or the leader has come or gone. */
  connectionChanged(): void {
    const { clock, polling } = this.#network.time;
    this.connectionChangedAtMs = clock.now();
    polling.runFor(2 * MINUTE);
    if (this.isConnected) this.awaitedUntilMs = 0;
    if (this.#server === undefined) {
      this.#selfStop ??= clock.setTimer(MINUTE, () => this.#stopDisconnected());
      return;
    }
    this.#selfStop?.cancel();
    this.#selfStop = undefined;
    this.#beatIn(this.#network.delayMs(RETRY_MS));
    this.stateChanged();
    this.#scheduleReport();
    for (const task of this.tasks.values()) if (task.restart === 'queued') void this.restart(task);
  }

  /** Announces a restart of the agent, and stops it whatever the answer. */
  async stopForRestart(): Promise<void> {
    const { clock, polling } = this.#network.time;
    const askedAtMs = clock.now();
    const asked = this.#call((server) => server.get(NodeRegistry).announceRestart(this.#credentials));
    this.isConnected = false;
    this.#mustRegister = true;
    this.connectionChanged();
    polling.runFor(7 * MINUTE);
    const grant = await asked;
    if (grant !== undefined && !this.isConnected) this.awaitedUntilMs = askedAtMs + grant.waitMs;
  }

  stateChanged(): void {
    if (this.#isSyncDue) return;
    this.#isSyncDue = true;
    this.#afterLag(() => {
      this.#isSyncDue = false;
      if (this.#server !== undefined) this.#sync();
    });
  }

  /** Restarts a task once it has a restart slot, as after a change of its secret. */
  async restart(task: ModelTask): Promise<void> {
    const { clock, polling } = this.#network.time;
    const { id } = task.allocation;
    task.restart ??= 'queued';
    if (this.#server === undefined) return;
    polling.runFor(MINUTE);
    const turn = (turns += 1);
    const reply = await this.#call((server) => server.get(RestartSlots).acquire(this.#credentials, id));
    if (task.restart !== 'queued') return;
    if (reply?.status === 'queued') this.#network.didQueue(id, { ...reply, turn });
    if (reply?.status !== 'granted') {
      clock.setTimer(reply?.retryMs ?? RETRY_MS, () => void (task.restart === 'queued' && this.restart(task)));
      return;
    }
    task.restart = 'restarting';
    clock.setTimer(RESTART_MS, () => {
      // A task that has failed keeps its slot.
      if (task.status === 'failed') return polling.runFor(6 * MINUTE);
      task.restart = undefined;
      task.hasRestarted = true;
      void this.#call((server) => server.get(RestartSlots).release(this.#credentials, id));
    });
  }

  async claim(allocId: string): Promise<CsiClaimReply | undefined> {
    const { clock } = this.#network.time;
    const askedAtMs = clock.now();
    const reply = await this.#call((server) =>
      server.get(CsiAttachments).claim(this.#credentials, { allocId, volume: CSI_LABEL }),
    );
    if (reply !== undefined)
      this.#network.didClaim({ nodeId: this.id, allocId, reply, waitedMs: clock.now() - askedAtMs });
    return reply;
  }

  /** Asks for what belongs to other nodes or has ended, and takes back what it has reported. None of it may have an effect. */
  lie(): void {
    const { state } = this.#network;
    const send = (report: AllocReport): void =>
      void this.#call(async (server) => server.get(AllocReports).report(this.#credentials, [report]));
    for (const { id, nodeId, clientStatus, deploymentStatus, deploymentId } of state.rows(ALLOCATIONS)) {
      const { report } = this.tasks.get(id) ?? {};
      if (nodeId !== this.id) {
        send({ id, clientStatus: 'failed', clientDescription: '', taskStates: {} });
        void this.#call((server) => server.get(RestartSlots).acquire(this.#credentials, id));
        void this.claim(id);
      } else if (report?.clientStatus === clientStatus) {
        if (clientStatus !== 'pending') void this.claim(id);
        const health =
          deploymentStatus?.healthy === undefined
            ? {}
            : { health: { isHealthy: !deploymentStatus.healthy, atMs: 0, deploymentId } };
        send({ ...report, ...health, clientStatus: clientStatus === 'pending' ? 'lost' : 'running' });
      }
    }
  }

  get #server(): Server | undefined {
    return this.isConnected ? this.#network.leader : undefined;
  }

  /** @returns `undefined` if the call fails */
  async #call<T>(call: (server: Server) => Promise<T>): Promise<T | undefined> {
    try {
      return this.#server && (await this.#network.call(call));
    } catch (error) {
      if (!isSteppeError(error)) throw error;
      if (error.code === 'NODE_NOT_FOUND') this.#mustRegister = true;
      return undefined;
    }
  }

  #afterLag(callback: () => void): void {
    this.#network.time.clock.setTimer(this.#network.delayMs((this.#machine.lag ?? 0.05) * SECOND), callback);
  }

  #beatIn(ms: number): void {
    const { polling } = this.#network.time;
    if (ms <= RETRY_MS) polling.runFor(2 * RETRY_MS);
    this.#heartbeat?.cancel();
    this.#heartbeat = polling.setTimer(ms, () => void this.#beat());
  }

  async #beat(): Promise<void> {
    if (this.#server === undefined) return;
    const { secret } = this.#credentials;
    const registers = this.#mustRegister;
    this.#mustRegister = false;
    const reply = await this.#call(async (server) => {
      if (registers) await server.get(NodeRegistry).register(this.#registration(), secret);
      return server.get(NodeRegistry).updateStatus(this.id, secret, 'ready');
    });
    if (reply === undefined && registers) this.#mustRegister = true;
    if (reply !== undefined && (reply.index > 0 || reply.status !== 'ready')) {
      for (const task of this.tasks.values()) if (!task.hasEnded) this.#taskChanged(task);
    }
    this.#beatIn(reply?.status === 'ready' && !this.#mustRegister ? reply.heartbeatTtlMs : RETRY_MS);
  }

  #sync(): void {
    const { state, time } = this.#network;
    this.#network.didSync(this.id);
    for (const [id, task] of this.tasks) {
      if (state.get(ALLOCATIONS, id) !== undefined) continue;
      if (task.hasEnded) this.tasks.delete(id);
      else task.stop();
    }
    for (const allocation of allocationsOn(state, this.id)) {
      const known = this.tasks.get(allocation.id);
      if (hasEnded(allocation) && (known?.hasEnded ?? true)) continue;
      const job = versionOf(state, allocation);
      const task = known ?? (job && new ModelTask(allocation, job, time.clock, (each) => this.#taskChanged(each)));
      if (task === undefined) continue;
      this.tasks.set(allocation.id, task);
      task.update(allocation, job);
      if (task.hasEnded) this.#taskChanged(task);
      else if (!this.#awaitsPredecessor(allocation)) this.mounts.start(task);
    }
    for (const { id, step } of state.find(HOST_VOLUMES, 'node', this.id)) {
      if (step !== 'create') continue;
      const report = { id, step, problem: '', hostPath: '/data', capacityBytes: 0 };
      void this.#call((server) => server.get(NodeVolumes).report(this.#credentials, [report]));
      this.configure({});
    }
  }

  #awaitsPredecessor({ previousAllocation, name }: Allocation): boolean {
    const { state } = this.#network;
    const previous = state.get(ALLOCATIONS, previousAllocation);
    if (previous === undefined || hasEnded(previous) || (isLive(previous) && previous.name !== name)) return false;
    return state.get(NODES, previous.nodeId)?.status === 'ready';
  }

  #stopDisconnected(): void {
    for (const task of this.tasks.values())
      if (task.group.disconnect?.stopOnClientAfterMs) task.stop({ type: DISCONNECT_STOP_EVENT });
  }

  #taskChanged(task: ModelTask): void {
    this.mounts.release();
    if (this.#plugin !== this.mounts.plugin) this.configure({});
    this.#plugin = this.mounts.plugin;
    this.#unreported.add(task);
    this.#scheduleReport();
  }

  #scheduleReport(): void {
    if (this.#isReporting || this.#unreported.size === 0 || this.#server === undefined) return;
    this.#isReporting = true;
    this.#afterLag(() => void this.#report());
  }

  async #report(): Promise<void> {
    const tasks = [...this.#unreported];
    this.#unreported.clear();
    const reports = tasks.map(({ report }) => report);
    const isStored = await this.#call(async (server) => {
      await server.get(AllocReports).report(this.#credentials, reports);
      return true;
    });
    if (!isStored) for (const task of tasks) this.#unreported.add(task);
    this.#network.time.clock.setTimer(isStored ? 0 : RETRY_MS, () => {
      this.#isReporting = false;
      this.#scheduleReport();
    });
  }

  #registration(): NodeRegistration {
    const volumes = [...this.#network.state.find(HOST_VOLUMES, 'node', this.id)].map(
      ({ name, id, namespace, requestedCapabilities }) =>
        [name, { path: '/data', readOnly: false, created: { id, namespace, requestedCapabilities } }] as const,
    );
    return {
      ...registrationOf(this.id, this.#machine),
      hostVolumes: { ...Object.fromEntries(volumes), ...staticVolumes(this.#machine) },
      ...this.mounts.registration(this.#machine),
    };
  }
}
