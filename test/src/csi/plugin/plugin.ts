import {
  CONTROLLER_CAPABILITIES,
  METHODS,
  NODE_CAPABILITIES,
  PLUGIN_SERVICES,
  type Method,
  type RequestOf,
} from '@steppe/csi/internal';
import { errorMessage } from '@steppe/values';
import { setTimeout as pause } from 'node:timers/promises';
import { CONTROLLER_SERVICE } from './controller-service.js';
import { NODE_SERVICE } from './node-service.js';
import { refuse, Refusal, type Handlers, type Instance } from './service.js';
import type { LoggedCall, Storage } from './storage.js';

export interface PluginSettings {
  /** Default: `monolith`. */
  readonly type?: 'controller' | 'node' | 'monolith';
  /** The storage system's ID of the node. */
  readonly node?: string;
  /** The value of the topology segment `zone`. Default: no topology. */
  readonly zone?: string;
  readonly maxVolumes?: number;
  /** Capabilities to leave out, such as `CONTROLLER_SERVICE` or `STAGE_UNSTAGE_VOLUME`. */
  readonly without?: readonly string[];
  /** Whether `NodeUnpublishVolume` leaves the directory that it has unmounted. */
  readonly leavesTarget?: boolean;
  /** The calls that apply the mount flag `ro`. Default: none. */
  readonly appliesFlags?: Instance['appliesFlags'];
}

const POLL_MS = 20;

/** A CSI plugin whose volumes are directories. It refuses calls that are out of order, and logs all. */
export class Plugin {
  readonly #instance: Instance;
  readonly #handlers: Handlers;
  /** The volumes with a call under way. */
  readonly #busy = new Set<unknown>();

  constructor(
    storage: Storage,
    {
      type = 'monolith',
      node = 'node',
      zone = '',
      maxVolumes = 0,
      without = [],
      leavesTarget = false,
      appliesFlags = [],
    }: PluginSettings = {},
  ) {
    const has = (capability: string): boolean => !without.includes(capability);
    this.#instance = { storage, node, zone, maxVolumes, has, leavesTarget, appliesFlags };
    const announce = (names: readonly string[], numbered: readonly string[]) => () => ({
      capabilities: names
        .filter((name) => has(name) && numbered.includes(name))
        .map((name) => ({ type: { value: numbered.indexOf(name) }, expansion: undefined })),
    });
    const enabled = (service: typeof NODE_SERVICE): Handlers =>
      Object.fromEntries(
        Object.entries(service).flatMap(([name, handlers]) => (has(name) ? Object.entries(handlers) : [])),
      );
    this.#handlers = {
      Probe: () => ({}),
      GetPluginInfo: () => ({ provider: 'directories.steppe.test', providerVersion: '1.0.0' }),
      GetPluginCapabilities: announce(
        ['CONTROLLER_SERVICE', ...(zone === '' ? [] : ['VOLUME_ACCESSIBILITY_CONSTRAINTS'])],
        PLUGIN_SERVICES,
      ),
      ...(type !== 'node' && {
        ...enabled(CONTROLLER_SERVICE),
        ControllerGetCapabilities: announce(Object.keys(CONTROLLER_SERVICE), CONTROLLER_CAPABILITIES),
      }),
      ...(type !== 'controller' && {
        ...enabled(NODE_SERVICE),
        NodeGetCapabilities: announce(Object.keys(NODE_SERVICE), NODE_CAPABILITIES),
      }),
    };
  }

  readonly respond = async (method: Method, bytes: Buffer): Promise<Buffer> => {
    const { storage, node } = this.#instance;
    const request = METHODS[method].request.decode(bytes);
    const call = { node, method, request: request as LoggedCall['request'] };
    const volume = call.request['externalId'] || Symbol('no volume');
    try {
      if (this.#busy.has(volume)) refuse('ABORTED', 'another call for the volume is under way');
      this.#busy.add(volume);
      const reply = await this.#run(method, request, () => storage.log({ ...call, outcome: 'held' })).finally(() =>
        this.#busy.delete(volume),
      );
      storage.log({ ...call, outcome: 'OK' });
      return reply;
    } catch (error) {
      storage.log({
        ...call,
        outcome: error instanceof Refusal ? error.code : 'INTERNAL',
        message: errorMessage(error),
      });
      throw error;
    }
  };

  async #run<M extends Method>(method: M, request: RequestOf<M>, onHeld: () => void): Promise<Buffer> {
    const { faults } = this.#instance.storage;
    const handler: Handlers[M] = this.#handlers[method];
    if (handler === undefined) refuse('UNIMPLEMENTED', `no method ${method}`);
    const handle = (): Buffer => METHODS[method].reply.encode(handler(request, this.#instance));
    const fault = faults.get(method);
    if (fault === undefined) return handle();
    if ('code' in fault) refuse(fault.code, fault.message);
    const reply = fault.hold === 'after' ? handle() : undefined;
    onHeld();
    while (faults.get(method) !== undefined) await pause(POLL_MS);
    return reply ?? handle();
  }
}
