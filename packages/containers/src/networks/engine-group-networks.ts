import type { GroupNetwork, GroupNetworkRequest, GroupNetworks } from '@steppe/client';
import type { Clock, Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Container, Engine } from '../engine/engine.js';
import type { ImageCollector } from '../images/image-collector.js';
import type { Images } from '../images/images.js';
import { ALLOC_LABEL, NODE_LABEL } from '../request/labels.js';
import { pauseContainerName } from '../request/names.js';
import { publish } from '../request/ports.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import type { ContainerStarter } from '../tasks/container-starter.js';

export interface EngineGroupNetworksDeps {
  readonly engine: Engine;
  readonly images: Images;
  readonly collector: ImageCollector;
  readonly starter: ContainerStarter;
  /** Ids of containers that must not be cleaned up. */
  readonly known: Set<string>;
  /** Containers to remove once the engine is reachable, by id or name. */
  readonly leftovers: Set<string>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const STOP_MS = 1_000;

/** Gives each group a pause container, which only holds the network namespace of the group's tasks. */
export class EngineGroupNetworks implements GroupNetworks {
  readonly #plugin: PluginSettings;
  readonly #deps: EngineGroupNetworksDeps;
  /** Image ids by container name. */
  readonly #imagesInUse = new Map<string, string>();
  /** Pending creations, by name. */
  readonly #bridges = new Map<string, Promise<void>>();
  /** Names of the containers that could not be started again. They are retried periodically, but logged once. */
  readonly #failing = new Set<string>();

  constructor(plugin: PluginSettings, deps: EngineGroupNetworksDeps) {
    this.#plugin = plugin;
    this.#deps = deps;
  }

  async create(request: GroupNetworkRequest, before?: GroupNetwork): Promise<GroupNetwork> {
    const { engine, known, starter } = this.#deps;
    const name = pauseContainerName(request.allocId);
    this.#deps.leftovers.delete(name);
    const existing = await this.#revive(name, await engine.inspect(before?.containerId ?? name));
    if (existing?.isRunning === true) {
      this.#failing.delete(name);
      known.add(existing.id);
      return networkOf(existing, request);
    }
    if (request.mode === 'bridge') await this.#requireBridge(request.bridge);
    const imageId = await this.#deps.images.requireInfra(request.signal);
    this.#deps.collector.use(imageId, name);
    this.#imagesInUse.set(name, imageId);
    const attempts = this.#plugin.containerExistsAttempts;
    const containerId = await starter.create({ name, body: bodyOf(request, this.#plugin.infraImage), attempts });
    known.add(containerId);
    try {
      const started = await starter.start(containerId, name);
      this.#failing.delete(name);
      return networkOf(started, request);
    } catch (error) {
      known.delete(containerId);
      throw error;
    }
  }

  async remove(allocId: string): Promise<void> {
    const name = pauseContainerName(allocId);
    this.#failing.delete(name);
    try {
      await this.#remove(name);
    } catch (error) {
      this.#deps.leftovers.add(name);
      throw error;
    }
  }

  async #remove(name: string): Promise<void> {
    const { collector, engine, known } = this.#deps;
    const container = await engine.inspect(name);
    if (container !== undefined) {
      if (container.isRunning) await engine.stop(container.id, STOP_MS).catch(() => undefined);
      await engine.remove(container.id);
      known.delete(container.id);
    }
    const imageId = this.#imagesInUse.get(name) ?? container?.imageId;
    this.#imagesInUse.delete(name);
    if (imageId !== undefined) collector.release(imageId, name);
  }

  /** Starts a container that died with the machine or the engine. Podman cannot replace it while tasks' containers exist. */
  async #revive(name: string, container: Container | undefined): Promise<Container | undefined> {
    const { engine, logger } = this.#deps;
    if (container === undefined || container.isRunning) return container;
    try {
      await engine.start(container.id);
    } catch (error) {
      const fields = { container_id: container.id, error: errorMessage(error) };
      if (!this.#failing.has(name))
        logger.warn('failed to restart the network container of a group; replacing it', fields);
      this.#failing.add(name);
    }
    return engine.inspect(container.id);
  }

  /** Docker refuses a second creation before it shows the network of the first, so concurrent groups share one. */
  #requireBridge(bridge: GroupNetworkRequest['bridge']): Promise<void> {
    const pending =
      this.#bridges.get(bridge.name) ?? this.#makeBridge(bridge).finally(() => this.#bridges.delete(bridge.name));
    this.#bridges.set(bridge.name, pending);
    return pending;
  }

  async #makeBridge({ name, subnet, gateway }: GroupNetworkRequest['bridge']): Promise<void> {
    const { engine } = this.#deps;
    if ((await engine.network(name)) !== undefined) return;
    try {
      await engine.createNetwork({
        Name: name,
        Driver: 'bridge',
        IPAM: { Config: [{ Subnet: subnet, Gateway: gateway }] },
        Options: { 'com.docker.network.bridge.name': name },
      });
    } catch (error) {
      // Another agent may have created it in the meantime.
      if ((await engine.network(name)) === undefined) throw error;
    }
  }
}

function bodyOf({ allocId, nodeId, mode, hostname, ports, bridge }: GroupNetworkRequest, image: string): object {
  const { exposed, bindings } = publish(mode === 'bridge' ? ports : []);
  return {
    Image: image,
    ...(hostname === '' ? {} : { Hostname: hostname }),
    Labels: { [ALLOC_LABEL]: allocId, [NODE_LABEL]: nodeId },
    ExposedPorts: exposed,
    HostConfig: {
      NetworkMode: mode === 'bridge' ? bridge.name : 'none',
      PortBindings: bindings,
      // The engine may restart while the tasks keep running.
      RestartPolicy: { Name: 'unless-stopped' },
    },
  };
}

const networkOf = ({ id, pid, networks }: Container, { hostname }: GroupNetworkRequest): GroupNetwork => ({
  namespace: `/proc/${pid}/ns/net`,
  containerId: id,
  address: Object.values(networks).find(({ ipv4 }) => ipv4 !== '')?.ipv4 ?? '',
  // By default, the host name of a container is a prefix of its id.
  hostname: hostname || id.slice(0, 12),
});
