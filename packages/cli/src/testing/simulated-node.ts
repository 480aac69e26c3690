// A node on which nothing runs. It tells the servers what a test has chosen, as soon as they give it work.
import type { Allocation, AllocReport, Job, NodeRegistration, StoredVolume } from '@steppe/domain';
import { isClientTerminal, parseRollback } from '@steppe/domain/internal';
import type { AllocReports, NodeRegistry } from '@steppe/region';
import { jobOfAllocation, type NodeVolumes } from '@steppe/region/internal';
import type { StateStore } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, HOST_VOLUMES, NODES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { randomUUID } from 'node:crypto';

export interface NodeServices {
  readonly state: StateStore;
  readonly nodes: NodeRegistry;
  readonly reports: AllocReports;
  readonly volumes: NodeVolumes;
}

/** An attribute that is `undefined` is missing. */
type Attributes = Readonly<Record<string, string | undefined>>;

/** The status of an allocation, and the events of its task. */
const FATES = {
  running: ['running', 'Started'],
  complete: ['complete', 'Started', 'Terminated'],
  failed: ['failed', 'Started', 'Terminated'],
  killed: ['complete', 'Started', 'Killing', 'Terminated'],
  unstarted: ['failed', 'Received'],
  skipped: ['complete', 'Received'],
} as const;
type Fate = keyof typeof FATES;
type Course = 'healthy' | 'failing' | 'starting';

const ATTRIBUTES = {
  'kernel.name': 'linux',
  'cpu.arch': 'arm64',
  'os.signals': 'SIGTERM',
  'nomad.version': '2.0.6',
  'nomad.service_discovery': 'true',
  'nomad.private_ports': 'true',
  'plugins.host_volume.mkdir.version': '1.0.0',
  'plugins.secrets.nomad.version': '1.0.0',
  'driver.node': '1',
  'driver.node.isolation': 'process,sandbox',
  'driver.node.run': 'program,function',
  'driver.node.version': '20.20.2',
  'driver.node.modules': '115',
  'driver.node.libc': 'glibc 2.36',
  'driver.node.executable': '1',
};

export class SimulatedNode {
  readonly id = randomUUID();
  /** What becomes of the instances of later rollouts. Those of an automatic revert follow `revert`. */
  rollout: Course = 'healthy';
  revert: Course = 'healthy';
  /** By the ID of the deployment. */
  readonly courses = new Map<string, Course>();
  /** What becomes of batch tasks, also of those that run already. */
  batch: Fate = 'complete';
  /** Whether the instances that it should stop go on running. */
  lingers = false;
  /** The message with which every task ends. */
  exitMessage = 'Terminated here';
  /** The logs of every task. */
  logs = { stdout: '', stderr: '' };
  allowsExec = true;
  readonly #credentials = { id: this.id, secret: new Secret(randomUUID()) };
  readonly #services: NodeServices;
  #attributes: Attributes = ATTRIBUTES;
  #ip = '192.0.2.7';
  #isHeld = (_id: string): boolean => false;

  constructor(services: NodeServices) {
    this.#services = services;
  }

  /** Registers it as ready, with these changes. */
  async register(attributes: Attributes = {}, ip = this.#ip): Promise<void> {
    this.#attributes = { ...this.#attributes, ...attributes };
    this.#ip = ip;
    await this.#services.nodes.register(this.#describe(), this.#credentials.secret);
    await this.setStatus('ready');
  }

  /** Stops offering the volumes that are held, by their IDs. */
  async withhold(isHeld: (id: string) => boolean): Promise<void> {
    this.#isHeld = isHeld;
    if (this.#services.state.snapshot().get(NODES, this.id)?.status === 'ready') await this.register();
  }

  async setStatus(status: 'ready' | 'down' | 'disconnected'): Promise<void> {
    await this.#services.nodes.updateStatus(this.id, this.#credentials.secret, status);
  }

  /** Lets the tasks that run exit with 1, and restarts them. Each report is sent twice, as after a timeout. */
  async crash(): Promise<void> {
    const { state, reports } = this.#services;
    for (const { id, taskStates } of state.snapshot().find(ALLOCATIONS, 'node', this.id)) {
      const { app } = taskStates;
      if (app?.state !== 'running') continue;
      const timeMs = Math.max(Date.now(), ...app.events.map((event) => event.timeMs + 1));
      const exit = this.#reportOf(id, 'failed').taskStates['app']?.events.toReversed() ?? [];
      const events = [...app.events, ...exit.map((event) => ({ ...event, timeMs }))];
      const report = {
        id,
        clientStatus: 'running',
        clientDescription: '',
        taskStates: { app: { ...app, events } },
      } as const;
      for (const _ of [1, 2]) await reports.report(this.#credentials, [report]);
    }
  }

  /** @returns whether it had anything to report */
  async report(): Promise<boolean> {
    const { state, reports, volumes } = this.#services;
    const snapshot = state.snapshot();
    if (snapshot.get(NODES, this.id)?.status !== 'ready') return false;
    const steps = this.#volumes().filter(({ step }) => step !== 'keep');
    if (steps.length > 0) {
      await this.register();
      const done = steps.map(({ id, step }) => ({ id, step, problem: '', hostPath: `/srv/${id}`, capacityBytes: 0 }));
      await volumes.report(this.#credentials, done);
      return true;
    }
    const news = [...snapshot.find(ALLOCATIONS, 'node', this.id)]
      .filter((allocation) => !isClientTerminal(allocation))
      .flatMap((allocation) => this.#newsOf(allocation, jobOfAllocation(snapshot, allocation)) ?? []);
    if (news.length > 0) await reports.report(this.#credentials, news);
    return news.length > 0;
  }

  #newsOf(allocation: Allocation, job: Job | undefined): AllocReport | undefined {
    const { id, desiredStatus, clientStatus, deploymentId, deploymentStatus, taskGroup } = allocation;
    if (desiredStatus !== 'run' || job === undefined) return this.lingers ? undefined : this.#reportOf(id, 'killed');
    if (job.type === 'batch') return clientStatus === this.batch ? undefined : this.#reportOf(id, this.batch);
    const course = this.courses.get(deploymentId) ?? (this.#isAutomaticRevert(job) ? this.revert : this.rollout);
    this.courses.set(deploymentId, course);
    const isJudged = deploymentId !== '' && deploymentStatus?.healthy === undefined && course !== 'starting';
    if (!isJudged && clientStatus === 'running') return undefined;
    const health = isJudged && { health: { isHealthy: course === 'healthy', atMs: Date.now(), deploymentId } };
    if (isJudged && course === 'failing') return { ...this.#reportOf(id, 'failed'), ...health };
    const declared = job.taskGroups.find(({ name }) => name === taskGroup)?.services ?? [];
    const services = declared.map(({ name, tags }) => ({
      id: `_nomad-task-${id}-${name}`,
      serviceName: name,
      tags,
      address: this.#ip,
      port: 8_080,
      health: course === 'starting' ? ('pending' as const) : ('passing' as const),
    }));
    return { ...this.#reportOf(id, 'running'), ...health, services };
  }

  #isAutomaticRevert({ id, version }: Job): boolean {
    return this.#services.state
      .snapshot()
      .rows(DEPLOYMENTS)
      .some((each) => each.jobId === id && each.jobVersion === version - 1 && parseRollback(each.statusDescription));
  }

  #reportOf(id: string, fate: Fate): AllocReport {
    const [clientStatus, ...types] = FATES[fate];
    const [timeMs, failed, isRunning] = [Date.now(), clientStatus === 'failed', clientStatus === 'running'];
    const events = types.map((type) => {
      const message = type === 'Terminated' ? this.exitMessage : type;
      const details = type === 'Terminated' ? { exit_code: `${Number(failed)}`, exit_message: message } : {};
      return { type, timeMs, message, displayMessage: message, details };
    });
    const times = { lastRestartMs: 0, startedAtMs: timeMs, finishedAtMs: isRunning ? 0 : timeMs };
    const app = { state: isRunning ? 'running' : 'dead', failed, restarts: 0, ...times, events };
    return { id, clientStatus, clientDescription: '', taskStates: { app }, services: [] };
  }

  #volumes(): readonly StoredVolume[] {
    return [...this.#services.state.snapshot().find(HOST_VOLUMES, 'node', this.id)];
  }

  #describe(): NodeRegistration {
    const ip = this.#ip;
    const attributes = Object.fromEntries(
      Object.entries(this.#attributes).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
    );
    const driver = { attributes, detected: true, healthy: true, healthDescription: '', updateTimeMs: 0 };
    const offered = this.#volumes()
      .filter(({ id, step }) => step !== 'delete' && !this.#isHeld(id))
      .map(({ id, name, namespace, requestedCapabilities }) => {
        return [
          name,
          { path: `/srv/${id}`, readOnly: false, created: { id, namespace, requestedCapabilities } },
        ] as const;
      });
    return {
      id: this.id,
      name: `node-${this.id.slice(0, 8)}`,
      datacenter: 'dc1',
      nodeClass: '',
      nodePool: 'default',
      httpAddress: ip.includes(':') ? `[${ip}]:4646` : `${ip}:4646`,
      tlsEnabled: false,
      attributes,
      meta: {},
      drivers: 'driver.node' in attributes ? { node: driver } : {},
      hostVolumes: Object.fromEntries(offered),
      resources: {
        cpuShares: 8_000,
        totalCores: 4,
        memoryMb: 8_192,
        diskMb: 100_000,
        networks: [{ device: 'eth0', ip, cidr: `${ip}/${ip.includes(':') ? 128 : 32}`, mbits: 1_000 }],
        minDynamicPort: 20_000,
        maxDynamicPort: 32_000,
      },
      reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
    };
  }
}
