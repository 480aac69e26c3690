import type { NodeRegistration } from '@steppe/domain';
import type { CsiCall, CsiClaimReply, CsiResult } from '@steppe/domain/csi/internal';
import { sleep } from '@steppe/runtime';
import type { Machine } from '../machine.js';
import type { ModelTask } from '../model-task.js';
import type { Network } from '../network.js';
import { MINUTE, SECOND } from '../time.js';
import { collide, PLUGIN, useOf, type VolumeUse } from './volume-uses.js';

export interface Mount extends VolumeUse {
  readonly task: ModelTask;
  readonly externalId: string;
  readonly needsAttachment: boolean;
}

interface Host {
  readonly id: string;
  readonly tasks: ReadonlyMap<string, ModelTask>;
  /** @returns `undefined` if the call fails */
  claim(allocId: string): Promise<CsiClaimReply | undefined>;
  stateChanged(): void;
}

/** The CSI side of a node: it claims, mounts and releases volumes through its plugin, and answers the leader. */
export class ModelMounts {
  readonly all = new Map<ModelTask, Mount>();
  readonly #host: Host;
  readonly #network: Network;
  /** Claims under way. A confirmed release of their volume voids them. */
  readonly #claims = new Map<ModelTask, { readonly volumeId: string; isVoid: boolean }>();

  constructor(host: Host, network: Network) {
    this.#host = host;
    this.#network = network;
  }

  get plugin(): ModelTask | undefined {
    return [...this.#host.tasks.values()].findLast(
      ({ group, status }) => status === 'running' && group.tasks[0]?.csiPlugin,
    );
  }

  get #attaches(): boolean {
    return this.plugin?.group.tasks[0]?.env['PLUGIN'] === 'attaches';
  }

  registration({ rack = 'r1', maxVolumes = 0, hasSickPlugin }: Machine): Partial<NodeRegistration> {
    if (this.plugin === undefined) return {};
    const controller = {
      allocId: this.plugin.allocation.id,
      provider: PLUGIN,
      providerVersion: '',
      updateTimeMs: 0,
      healthy: hasSickPlugin !== true,
      healthDescription: '',
      capabilities: [
        'CREATE_DELETE_VOLUME',
        ...(this.#attaches ? ['PUBLISH_UNPUBLISH_VOLUME', 'PUBLISH_READONLY'] : []),
      ],
      requiresController: true,
      requiresTopologies: true,
    };
    const node = { ...controller, externalNodeId: this.#host.id, maxVolumes, topology: { rack } };
    const hasController = this.plugin.group.tasks[0]?.csiPlugin?.type !== 'node';
    return {
      ...(hasController && { csiControllerPlugins: { [PLUGIN]: controller } }),
      csiNodePlugins: { [PLUGIN]: node },
    };
  }

  /** Starts a task once it has its volume. Instead of polling, the node calls this after each commit. */
  start(task: ModelTask): void {
    const use = useOf(task.group, task.allocation);
    if (use === undefined) task.start();
    else if (task.canStart && this.plugin !== undefined && !this.#claims.has(task)) void this.#mount(task, use);
  }

  /** Unmounts the volumes of tasks that have ended, which the servers may learn much earlier. */
  release(): void {
    for (const { task, volumeId, nodeId } of this.all.values()) {
      if (!task.hasEnded) continue;
      this.#network.time.clock.setTimer(this.#network.delayMs(20 * SECOND), () => {
        if (this.plugin === undefined || !this.all.delete(task)) return;
        this.#network.didUseStorage(`${volumeId} unmounted on ${nodeId}`);
        this.#host.stateChanged();
      });
    }
  }

  async answer(call: CsiCall): Promise<CsiResult> {
    if (call.method !== 'ConfirmRelease') {
      return this.plugin
        ? this.#network.storage.call(call)
        : { failure: { code: 'UNAVAILABLE', message: 'no plugin' } };
    }
    const { volumeId } = call.request;
    const isReleased = ![...this.all.values()].some((mount) => mount.volumeId === volumeId);
    for (const claim of this.#claims.values()) claim.isVoid ||= isReleased && claim.volumeId === volumeId;
    return { reply: { isReleased, problem: '' } };
  }

  async #mount(task: ModelTask, use: VolumeUse): Promise<void> {
    const network = this.#network;
    const { index } = network.state;
    const claim = { volumeId: use.volumeId, isVoid: false };
    this.#claims.set(task, claim);
    const reply = await this.#host.claim(task.allocation.id);
    await sleep(network.time.clock, network.delayMs(2 * SECOND));
    this.#claims.delete(task);
    if (reply === undefined || claim.isVoid || network.state.index > index) this.#host.stateChanged();
    // Errors of one kind write nothing after the first.
    if (reply?.status === 'waiting' && [...network.storage.outages.keys()].some((id) => network.storage.isBroken(id)))
      network.time.clock.setTimer(MINUTE, () => this.#host.stateChanged());
    if (reply?.status === 'refused') task.failSetup();
    if (reply?.status !== 'granted' || claim.isVoid || !task.canStart || this.plugin === undefined) return;
    if ([...this.all.values()].some((other) => collide(use, other))) return;
    const { externalId } = reply.grant;
    if (!network.storage.disks.has(externalId)) return task.failSetup();
    this.all.set(task, { ...use, task, externalId, needsAttachment: this.#attaches });
    task.start();
    network.didUseStorage(`${use.volumeId} mounted on ${use.nodeId}`);
  }
}
