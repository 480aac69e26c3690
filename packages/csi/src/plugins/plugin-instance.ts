import { CSI_CONTROLLER_PLUGIN, CSI_NODE_PLUGIN } from '@steppe/domain/csi/internal';
import { count, fields, type Infer } from '@steppe/domain/schema/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { backoffMs } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import type { PluginClient } from '../plugin-client/plugin-client.js';

export const INSTANCE_RECORD = fields({
  name: v.pipe(v.string(), v.regex(/^\w[^/]*$/)),
  pluginId: v.string(),
  type: v.string(),
  allocId: v.string(),
  /** The create index of the plugin's allocation. */
  createIndex: count,
  /** Where the plugin sees its base directory. */
  baseDir: v.string(),
  /** Both are missing until it has been healthy. */
  controller: v.exactOptional(CSI_CONTROLLER_PLUGIN),
  node: v.exactOptional(CSI_NODE_PLUGIN),
});
export interface InstanceRecord extends Infer<typeof INSTANCE_RECORD> {}

const PROBE_INTERVAL_MS = 30_000;
const WHILE_STARTING = { baseMs: 20, maxMs: 250 };
const WHILE_UNHEALTHY = { baseMs: 500, maxMs: 5_000 };
const MAX_PROBLEM_LENGTH = 1_024;

/** One run of a plugin task, and what its probes have found. */
export class PluginInstance {
  readonly client: PluginClient;
  record: InstanceRecord;
  /** Why it is not healthy. */
  problem = 'the plugin has not answered';
  readonly #clock: Clock;

  constructor(record: InstanceRecord, client: PluginClient, clock: Clock) {
    this.record = record;
    this.client = client;
    this.#clock = clock;
  }

  /** `undefined` until it has been healthy. */
  get isHealthy(): boolean | undefined {
    return (this.record.node ?? this.record.controller)?.healthy;
  }

  /** Probes until the signal aborts. */
  async monitor(onChange: () => void, signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted; ) {
      const before = this.record;
      await this.#check(signal);
      if (!signal.aborted && this.record !== before) onChange();
      failures = this.isHealthy === true ? 0 : failures + 1;
      const backoff = this.isHealthy === undefined ? WHILE_STARTING : WHILE_UNHEALTHY;
      await sleep(this.#clock, failures === 0 ? PROBE_INTERVAL_MS : backoffMs(backoff, failures), { signal }).catch(
        () => undefined,
      );
    }
  }

  async #check(signal: AbortSignal): Promise<void> {
    try {
      if (!(await this.client.probe(signal))) throw new Error('the plugin is not ready');
      if (this.isHealthy !== true) this.record = { ...this.record, ...(await this.#describe(signal)) };
    } catch (error) {
      if (signal.aborted) return;
      this.problem = errorMessage(error).slice(0, MAX_PROBLEM_LENGTH);
      // Only the first error is registered, because its text may differ at each probe.
      if (this.isHealthy !== true) return;
      const { controller, node } = this.record;
      const health = { healthy: false, healthDescription: this.problem, updateTimeMs: this.#clock.now() };
      this.record = {
        ...this.record,
        ...(controller && { controller: { ...controller, ...health } }),
        ...(node && { node: { ...node, ...health } }),
      };
    }
  }

  async #describe(signal: AbortSignal): Promise<Pick<InstanceRecord, 'controller' | 'node'>> {
    const { client } = this;
    const { allocId, type } = this.record;
    const common = {
      ...(await client.describe(signal)),
      allocId,
      healthy: true,
      healthDescription: 'healthy',
      updateTimeMs: this.#clock.now(),
    };
    const isController = type === 'controller' || (type === 'monolith' && common.requiresController);
    return {
      ...(isController && { controller: { ...common, capabilities: await client.controllerCapabilities(signal) } }),
      ...(type !== 'controller' && {
        node: { ...common, ...(await client.nodeInfo(signal)), capabilities: await client.nodeCapabilities(signal) },
      }),
    };
  }
}
