import type { Node } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import {
  CSI_CALL_TIMEOUT_MS,
  CSI_REPLIES,
  type CsiCall,
  type CsiControllerPlugin,
  type CsiFailure,
  type CsiMethod,
  type CsiRequests,
  type CsiResult,
} from '@steppe/domain/csi/internal';
import { fields, request, truncatedText } from '@steppe/domain/schema/internal';
import type { Clock } from '@steppe/runtime';
import { FairSemaphore, peerTimers, raceDeadline } from '@steppe/runtime/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { jobOfAllocation } from '../scheduling/job-rows.js';
import { isNodeLost } from './claims.js';

export interface CsiPluginCallsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  /** Rejects if the node cannot be reached. */
  readonly send: (
    nodeId: string,
    call: CsiCall,
    options: { readonly signal: AbortSignal; readonly timeoutMs: number },
  ) => Promise<unknown>;
}

const MAX_CONTROLLERS_TRIED = 3;
/** Spares the storage system's API when many volumes move at once. */
const MAX_CALLS_PER_PLUGIN = 32;
/** Leaves the node time to report the plugin's own timeout. */
const CALL_TIMEOUT_MS = CSI_CALL_TIMEOUT_MS + 5_000;
const RELEASE_TIMEOUT_MS = 15_000;
const LOST_NODE_TIMEOUT_MS = 2_000;

const FAILURE = fields({ failure: fields({ code: truncatedText(64), message: truncatedText(2_048) }) });

/** Calls CSI plugins through the nodes that run them. The methods reject only when their signal aborts. */
export class CsiPluginCalls {
  readonly #deps: CsiPluginCallsDeps;
  /** By plugin and volume: CSI allows one call at a time for a volume. */
  readonly #controllerCalls = new FairSemaphore([Infinity, MAX_CALLS_PER_PLUGIN, 1]);
  readonly #nodeCalls = new FairSemaphore([Infinity, MAX_CALLS_PER_PLUGIN]);

  constructor(deps: CsiPluginCallsDeps) {
    this.#deps = deps;
  }

  /** Calls a healthy controller, and others if that one is unavailable. */
  controller<Method extends CsiMethod>(
    pluginId: string,
    method: Method,
    request: CsiRequests[Method],
    signal?: AbortSignal,
  ): Promise<CsiResult<Method>> {
    const call = () => this.#callControllers({ pluginId, method, request }, signal);
    return this.#controllerCalls.run([pluginId, subjectOf(request) ?? method], call, signal);
  }

  /**
   * Like {@link controller}, but the signal ends only the wait for a turn. The storage system goes on with a call that
   * it has received, so that call must still count, and its result must be stored.
   */
  controllerToEnd<Method extends CsiMethod>(
    pluginId: string,
    method: Method,
    request: CsiRequests[Method],
    signal: AbortSignal,
  ): Promise<CsiResult<Method>> {
    const call = () => this.#callControllers({ pluginId, method, request }, undefined);
    return this.#controllerCalls.run([pluginId, subjectOf(request) ?? method], call, signal);
  }

  node<Method extends CsiMethod>(
    nodeId: string,
    call: CsiCall<Method>,
    signal?: AbortSignal,
  ): Promise<CsiResult<Method>> {
    return this.#nodeCalls.run([nodeId], () => this.#send(nodeId, call, signal), signal);
  }

  async #callControllers<Method extends CsiMethod>(
    call: CsiCall<Method>,
    signal: AbortSignal | undefined,
  ): Promise<CsiResult<Method>> {
    const { pluginId } = call;
    let result: CsiResult<Method> = unavailable(`CSI plugin ${pluginId} has no healthy controller`);
    let tried = 0;
    for (const { node, plugin } of controllersOf(this.#deps.state.snapshot(), pluginId)) {
      if (!plugin.healthy || node.status !== 'ready') continue;
      result = await this.#send(node.id, call, signal);
      tried += 1;
      if ('reply' in result || result.failure.code !== 'UNAVAILABLE' || tried === MAX_CONTROLLERS_TRIED) break;
    }
    return result;
  }

  async #send<Method extends CsiMethod>(
    nodeId: string,
    call: CsiCall<Method>,
    signal: AbortSignal | undefined,
  ): Promise<CsiResult<Method>> {
    const { state, clock, send } = this.#deps;
    const usualMs = call.method === 'ConfirmRelease' ? RELEASE_TIMEOUT_MS : CALL_TIMEOUT_MS;
    const timeoutMs = isNodeLost(state.snapshot(), nodeId) ? LOST_NODE_TIMEOUT_MS : usualMs;
    try {
      const answer = await raceDeadline({ clock: peerTimers(clock), timeoutMs, signals: [signal] }, (signal) =>
        send(nodeId, call as CsiCall, { signal, timeoutMs }),
      );
      const result = v.safeParse(request(v.union([FAILURE, fields({ reply: CSI_REPLIES[call.method] })])), answer);
      if (result.success) return result.output as CsiResult<Method>;
      return { failure: { code: 'INTERNAL', message: 'the reply is malformed, or exceeds a limit' } };
    } catch (error) {
      signal?.throwIfAborted();
      const name = state.snapshot().get(NODES, nodeId)?.name ?? nodeId;
      return unavailable(`cannot reach node ${name}: ${errorMessage(error).slice(0, 1_024)}`);
    }
  }
}

/** The volume or snapshot that a request is about. Lists have none. */
function subjectOf(request: CsiRequests[CsiMethod]): string | undefined {
  if ('externalId' in request) return request.externalId;
  if ('name' in request) return request.name;
  return 'snapshotId' in request ? request.snapshotId : undefined;
}

const unavailable = (message: string): { readonly failure: CsiFailure } => ({
  failure: { code: 'UNAVAILABLE', message },
});

/**
 * The controllers of a plugin, always in the same order, so that one of them sees all calls for a volume. Controllers
 * get the secrets of volumes, so a node's word is not enough: it must have an allocation with such a task.
 */
function* controllersOf(
  reader: StateReader,
  pluginId: string,
): Generator<{ readonly node: Node; readonly plugin: CsiControllerPlugin }> {
  for (const node of reader.find(NODES, 'csiController', pluginId)) {
    const plugin = node.csiControllerPlugins?.[pluginId];
    const allocation = plugin && reader.get(ALLOCATIONS, plugin.allocId);
    if (plugin === undefined || allocation?.nodeId !== node.id || isClientTerminal(allocation)) continue;
    const group = jobOfAllocation(reader, allocation)?.taskGroups.find(({ name }) => name === allocation.taskGroup);
    if (group?.tasks.some(({ csiPlugin }) => csiPlugin?.id === pluginId && csiPlugin.type !== 'node'))
      yield { node, plugin };
  }
}

/** The capabilities of a plugin's controllers; `undefined` until one has reported them. */
export function controllerCapabilities(reader: StateReader, pluginId: string): readonly string[] | undefined {
  for (const { plugin } of controllersOf(reader, pluginId)) {
    if (plugin.healthy || plugin.capabilities.length > 0) return plugin.capabilities;
  }
  return undefined;
}
