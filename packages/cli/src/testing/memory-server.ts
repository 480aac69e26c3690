// Steppe's server in the process of a test, with its state in memory, with ACLs, and with simulated nodes.
import { nodeHost, type Agent } from '@steppe/agent';
import { baseModules, composeAgent, contractsModule, HttpRouteContribution, serverRoleModule } from '@steppe/agent/di';
import { ApiClient } from '@steppe/api';
import { devAgentConfig } from '@steppe/config';
import { gossipModule } from '@steppe/gossip/di';
import { AllocReports, NodeRegistry } from '@steppe/region';
import { NodeVolumes } from '@steppe/region/internal';
import { rpcServerModule } from '@steppe/rpc/di';
import { SystemClock, type Timer } from '@steppe/runtime';
import { Clock } from '@steppe/runtime/di';
import { schedulerModule } from '@steppe/scheduler/di';
import { BUILT_IN_TABLES, EVALUATIONS, type StateSnapshot } from '@steppe/state';
import { APPS, DEPLOYMENTS } from '@steppe/state/internal';
import { stateModule, StateStore } from '@steppe/state/di';
import { eventually, MockServer } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { setTimeout as pause } from 'node:timers/promises';
import { SimulatedNode, type NodeServices } from './simulated-node.js';

const HOUR_MS = 3_600_000;
const SETTINGS = {
  logLevel: 'ERROR',
  ports: { http: 0, rpc: 0, serf: 0 },
  acl: { enabled: true },
  client: { enabled: false },
  profiling: { stallThresholdMs: 0 },
  server: { minHeartbeatTtlMs: HOUR_MS, numSchedulers: 1 },
};
const NAMESPACES = ['team', 'test', 'live'];
/** These outlast a test. Uploads are named by their contents, and sending them again would only cost time. */
const LASTING_TABLES = /upload|key|identity|bootstrap|autopilot|pool/;

/** The times in which the server gathers the reports of nodes, and the changes of deployments. */
const GATHERING_MS = new Set([50, 250, 1_000]);

class HastyClock extends SystemClock {
  override setTimer(ms: number, callback: () => void): Timer {
    // It does not call the method of its base class, which `skipPauses` replaces for the commands.
    const timer = setTimeout(callback, GATHERING_MS.has(ms) ? ms / 250 : Math.min(ms, HOUR_MS));
    return { cancel: () => clearTimeout(timer) };
  }
}

export class MemoryServer {
  readonly agent: Agent;
  readonly #services: NodeServices;
  #nodes: readonly SimulatedNode[] = [];
  #reporting: Promise<unknown> = Promise.resolve();
  #blank: StateSnapshot | undefined;
  /** The secret of a management token. */
  token = '';
  /** Has that token. */
  api!: ApiClient;

  constructor() {
    const config = devAgentConfig(SETTINGS);
    // Threads run compiled programs, which do not exist beside the sources.
    const { spawnParserThread: _, spawnSchedulerThread: __, ...host } = nodeHost(process, async () => config);
    let services!: NodeServices;
    const probe = new ContainerModule(({ bind, rebind }) => {
      rebind(Clock).toConstantValue(new HastyClock());
      // A contribution without routes gets the services, and changes nothing.
      bind(HttpRouteContribution).toDynamicValue((context) => {
        services = {
          state: context.get(StateStore),
          nodes: context.get(NodeRegistry),
          reports: context.get(AllocReports),
          volumes: context.get(NodeVolumes),
        };
        return { routes: [] };
      });
    });
    const role = [stateModule, rpcServerModule, gossipModule, schedulerModule, serverRoleModule, contractsModule()];
    this.agent = composeAgent([...baseModules({ config, host, httpListener: false }), ...role, probe]);
    this.#services = services;
  }

  get state(): StateStore {
    return this.#services.state;
  }

  get nodes(): readonly SimulatedNode[] {
    return this.#nodes;
  }

  async start(): Promise<this> {
    await this.agent.start();
    const { url: address } = await MockServer.start(this.agent.requestHandler);
    this.token = (await eventually(() => new ApiClient({ address }).put('/v1/acl/bootstrap', {}, {}))).SecretID;
    this.api = new ApiClient({ address, token: this.token });
    for (const name of NAMESPACES) await this.api.put('/v1/namespace/{name}', { name }, { Name: name });
    this.#blank = this.state.snapshot();
    this.state.onDidCommit(() => void this.#collectReports());
    return this;
  }

  /** Undoes what a test has written, which costs far less than a new server. */
  async reset(): Promise<void> {
    this.#nodes = [];
    await this.settle();
    await this.state.transact((tx) => {
      for (const table of BUILT_IN_TABLES.filter(({ name }) => !LASTING_TABLES.test(name))) {
        for (const row of tx.rows(table)) {
          const blank = this.#blank?.get(table, table.key(row));
          if (blank === undefined) tx.delete(table, table.key(row));
          else if (blank.modifyIndex !== row.modifyIndex) tx.put(table, blank);
        }
      }
    });
  }

  /** Leaves the jobs without records, as a leader of 0.4.0 does. */
  async forgetApps(): Promise<void> {
    await this.state.transact((tx) => {
      for (const row of tx.rows(APPS)) tx.delete(APPS, APPS.key(row));
    });
  }

  async addNode(): Promise<SimulatedNode> {
    const node = new SimulatedNode(this.#services);
    this.#nodes = [...this.#nodes, node];
    await node.register();
    return node;
  }

  /** Waits until the schedulers and the nodes have nothing to do, and the rollouts that can end have ended. */
  async settle(): Promise<void> {
    for (;;) {
      const hasReported = await this.#collectReports();
      const snapshot = this.state.snapshot();
      const due = snapshot.rows(EVALUATIONS).filter(({ waitUntilMs }) => waitUntilMs <= Date.now());
      const isHeld = (id: string): boolean =>
        due.some(({ status }) => status === 'blocked') ||
        this.#nodes.every(({ courses }) => (courses.get(id) ?? 'starting') === 'starting');
      const isRollingOut = snapshot.rows(DEPLOYMENTS).some(({ id, status }) => status === 'running' && !isHeld(id));
      if (!hasReported && !isRollingOut && due.every(({ status }) => status !== 'pending')) return;
      await pause(2);
    }
  }

  /** One round follows the other, so that no node reports anything twice. */
  #collectReports(): Promise<boolean> {
    const round = this.#reporting.then(() => Promise.all(this.#nodes.map((node) => node.report())));
    this.#reporting = round;
    return round.then((all) => all.includes(true));
  }
}
