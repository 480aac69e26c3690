import type { AllocatedPort, Task } from '@steppe/domain';
import { portsOfNetworks } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { onAbort, raceDeadline, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { clientError } from '../errors.js';
import type { AllocHookContext } from '../hooks/allocation-hook.js';
import { SocketOwners } from './socket-owners.js';
import { exclusiveAddresses, readListeners } from './tcp-listeners.js';

interface AllocPortsDeps {
  readonly allocation: Pick<AllocHookContext, 'current' | 'network' | 'tasks'>;
  readonly isIsolated: (task: Task) => boolean;
  /** Resolves when all tasks are dead. */
  readonly ended: Promise<void>;
  readonly clock: Clock;
}

interface Address {
  readonly host: string;
  readonly port: number;
}

const CONNECT_TIMEOUT_MS = 10_000;

/** Connects to the declared ports of one allocation. A job can declare any number, so the port must also be its own. */
export class AllocPorts {
  readonly #deps: AllocPortsDeps;
  readonly #ended = new AbortController();
  readonly #owners = new Map<string, SocketOwners>();
  /** A task decides how long a search of its descriptors takes, so it gets one at a time. */
  readonly #searches = new SerialQueue();

  constructor(deps: AllocPortsDeps) {
    this.#deps = deps;
    void deps.ended.then(() => this.#ended.abort());
  }

  /** See `ClientRuntime.connect`. */
  async connect(label: string, signal: AbortSignal): Promise<Socket> {
    try {
      const port = this.#requirePort(label);
      const deadline = { clock: this.#deps.clock, timeoutMs: CONNECT_TIMEOUT_MS, signals: [signal] };
      const socket = await raceDeadline(deadline, async (limit) => dial(await this.#locate(port, limit), limit));
      const release = onAbort(this.#ended.signal, () => socket.destroy(new Error('the allocation has stopped')));
      return socket.once('close', release);
    } catch (error) {
      throw clientError({ code: 'CLIENT_PORT_UNAVAILABLE', label }, `port ${goQuote(label)}: ${errorMessage(error)}`);
    }
  }

  #requirePort(label: string): AllocatedPort {
    const { shared, tasks = {} } = this.#deps.allocation.current().allocation.allocatedResources ?? {};
    const ports = [
      ...(shared?.ports ?? []),
      ...Object.values(tasks).flatMap(({ networks }) => portsOfNetworks(networks)),
    ];
    const port = ports.find((each) => each.label === label);
    if (port === undefined) throw new Error('the allocation does not declare it');
    return port;
  }

  async #locate(port: AllocatedPort, signal: AbortSignal): Promise<readonly Address[]> {
    const { allocation } = this.#deps;
    const inTask = port.to > 0 ? port.to : port.value;
    const onNode = { host: port.hostIp || '127.0.0.1', port: port.value };
    const network = allocation.network();
    if (network !== undefined) {
      if (network.address === '') throw new Error('the network of the group has no address');
      // The node has no route into the networks of a rootless engine, but engines bind the ports of the group.
      const isPublished = allocation.current().allocation.allocatedResources?.shared?.ports.includes(port) === true;
      // They bind none for a CNI network, which is the only kind that names its interface.
      const isOfEngine = network.containerId !== undefined && network.interfaceName === undefined;
      return [isOfEngine && isPublished ? onNode : { host: network.address, port: inTask }];
    }
    const published = await Promise.all(allocation.tasks().map(async (task) => task.running()?.publishedPorts?.()));
    if (published.flat().includes(port.value)) return [onNode];
    return this.#searches.run(async () => {
      signal.throwIfAborted();
      const listeners = await readListeners([inTask, port.value]);
      const owners = this.#owners.get(port.label) ?? new SocketOwners();
      this.#owners.set(port.label, owners);
      const listPids = async (): Promise<readonly number[]> =>
        (await this.#listProcesses()).flatMap(({ pids }) => pids);
      const held = await owners.findHeld(
        listeners.map(({ inode }) => inode),
        listPids,
        signal,
      );
      const addresses = exclusiveAddresses(listeners, held);
      if (addresses.length > 0) return addresses;
      if (await this.#isTakenOnTrust(port)) return [onNode];
      throw new Error(
        listeners.length === 0
          ? `no process of the allocation listens on ${inTask}`
          : `a process outside the allocation listens on ${listeners[0]?.port}`,
      );
    });
  }

  async #listProcesses(): Promise<readonly { readonly task: Task; readonly pids: readonly number[] }[]> {
    const lists = this.#deps.allocation.tasks().map(async (context) => {
      const running = context.running();
      if (running === undefined) return [];
      return [{ task: context.task(), pids: (await running.processes?.()) ?? (await running.usage()).pids }];
    });
    return (await Promise.all(lists)).flat();
  }

  /**
   * Sockets of threads, and all sockets on systems without `/proc`, have no known owner. Tasks without isolation are
   * trusted there, with the ports that the scheduler has chosen.
   */
  async #isTakenOnTrust({ label }: AllocatedPort): Promise<boolean> {
    const { allocation, isIsolated } = this.#deps;
    const dynamic = allocation.current().group.networks.flatMap(({ dynamicPorts }) => dynamicPorts);
    if (!dynamic.some((each) => each.label === label)) return false;
    const tasks = await this.#listProcesses();
    return tasks.some(({ task, pids }) => !isIsolated(task) && (pids.length === 0 || process.platform !== 'linux'));
  }
}

/** Connects to the first address that accepts. */
async function dial(addresses: readonly Address[], signal: AbortSignal): Promise<Socket> {
  let failure: unknown;
  for (const address of addresses) {
    signal.throwIfAborted();
    // An error before the caller reads stays in `errored`.
    const socket = connect({ ...address, allowHalfOpen: true, noDelay: true }).on('error', () => undefined);
    try {
      await once(socket, 'connect', { signal });
      return socket;
    } catch (error) {
      socket.destroy();
      failure = error;
    }
  }
  throw failure;
}
