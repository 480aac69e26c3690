import { nodeHost, type Agent, type AgentHost } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import type { AgentConfig } from '@steppe/config';
import { DefaultProfiler, Profiler } from '@steppe/profiling/di';
import { silentLogger, type MetricsReader } from '@steppe/runtime';
import { Clock, DefaultMetrics, Logger } from '@steppe/runtime/di';
import { createServerAgent } from '@steppe/server';
import { StateStore } from '@steppe/state/di';
import { deferCleanup, killProcessTrees } from '@steppe/testing';
import { createWorkerAgent } from '@steppe/worker';
import { ContainerModule } from 'inversify';
import { Readable } from 'node:stream';
import type { App } from './programs.js';

interface EmbeddingOptions {
  readonly app: App;
  readonly config: AgentConfig;
  readonly clock: Clock | undefined;
  readonly modules: readonly ContainerModule[];
  /** Replaces what the agent would get from this process. */
  readonly machine: Partial<AgentHost>;
}

/** An agent in the process of the test, which can therefore replace and observe its parts. */
export interface EmbeddedAgent {
  readonly agent: Agent;
  /** All log lines of the agent so far. */
  readonly log: string[];
  readonly logger: Logger;
  /** The current metrics; those of the API may be an interval old. */
  readonly metrics: MetricsReader | undefined;
  /** @throws an `Error` unless the agent is a server */
  readonly stateStore: () => StateStore;
}

export async function startEmbeddedAgent(options: EmbeddingOptions): Promise<EmbeddedAgent> {
  const { app, config, clock, modules, machine } = options;
  const log: string[] = [];
  let logger = silentLogger;
  let metrics: MetricsReader | undefined;
  let store: StateStore | undefined;
  const replacements = new ContainerModule(({ rebind }) => {
    if (clock !== undefined) rebind(Clock).toConstantValue(clock);
    // A real snapshot would be one of Jest's heap, and tests that call every route would take minutes.
    const heapSnapshot = async () => Readable.from([Buffer.from('{"snapshot":{}}')]);
    rebind(Profiler)
      .toDynamicValue((context) => ({ ...context.get(DefaultProfiler), heapSnapshot }))
      .inSingletonScope();
  });
  const spy = new ContainerModule(({ bind, onActivation }) => {
    onActivation(Logger, (_, instance) => (logger = instance));
    onActivation(DefaultMetrics, (_, instance) => (metrics = instance));
    if (!config.server.enabled) return;
    // A contribution without routes gets it and changes nothing.
    bind(HttpRouteContribution).toDynamicValue((context) => {
      store = context.get(StateStore);
      return { routes: [] };
    });
  });
  // Threads run compiled programs, which do not exist beside the sources.
  const { spawnParserThread: _, spawnSchedulerThread: __, ...node } = nodeHost(process, async () => config);
  const host: AgentHost = { ...node, writeLog: (line) => void log.push(line), ...machine };
  deferCleanup(killSupervisors);
  const create = app === 'server' ? createServerAgent : createWorkerAgent;
  const agent = create({ config, host, modules: [replacements, ...modules, spy] });
  try {
    await agent.start();
  } catch (error) {
    await agent.stop();
    throw error;
  }
  const stateStore = (): StateStore => {
    if (store === undefined) throw new Error('the agent has no state store');
    return store;
  };
  return { agent, log, logger, metrics, stateStore };
}

/** Supervisors outlive their agent, so that the next one can adopt their tasks. */
function killSupervisors(): void {
  killProcessTrees(({ parent, args: [title = ''] }) => parent === process.pid && title.startsWith('steppe-'));
}
