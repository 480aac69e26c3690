import { errorMessage, isUuid } from '@steppe/domain';
import type { BridgeSettings, GroupNetworkRequest, GroupNetworks } from '../drivers/group-networks.js';
import type { GroupNetwork } from '../drivers/alloc-context.js';
import { freeAddress } from './bridge-options.js';
import { portInUse } from './listening-ports.js';
import { PortForwarding } from './port-forwarding.js';
import type { RunProgram } from '../host/run-program.js';

/** Directory in which `ip netns` keeps namespaces. */
const NAMESPACES = '/run/netns';
const OWNER = 'steppe';
/** The error of `ip` for a file in that directory that is no longer a mount point. */
const DEAD_NAMESPACE = /setting the network namespace .* failed: Invalid argument/;

/** An interface, as `ip -j link` shows it. */
interface Link {
  readonly ifname: string;
  readonly master?: string;
  readonly ifalias?: string;
}

/** The host end of a group's veth pair. */
interface Port {
  readonly device: string;
  readonly bridge: string;
  readonly address: string;
}

/**
 * Creates a network namespace for each group and connects it to a bridge. The alias of each interface has its owner and
 * address, so no other state is needed.
 */
export class NamespaceNetworks implements GroupNetworks {
  readonly #run: RunProgram;
  /** The latest change; the next one waits for it, because both might choose the same address. */
  #latest: Promise<unknown> = Promise.resolve();

  constructor({ run }: { readonly run: RunProgram }) {
    this.#run = run;
  }

  create(request: GroupNetworkRequest): Promise<GroupNetwork> {
    return this.#serialized(async () => {
      const isThere = await this.#isUsable(request.allocId);
      try {
        return await this.#create(request, isThere);
      } catch (error) {
        // Tasks may be running in a namespace that was there before.
        if (!isThere) await this.#remove(request.allocId).catch(() => undefined);
        throw error;
      }
    });
  }

  remove(allocId: string): Promise<void> {
    return this.#serialized(() => this.#remove(allocId));
  }

  /**
   * Removes networks left over from before the agent restarted.
   * @param known - allocations that keep their networks
   */
  removeOthers(nodeId: string, known: ReadonlySet<string>): Promise<void> {
    return this.#serialized(async () => {
      // Without the program `ip`, there cannot be any.
      for (const allocId of await this.#namespaces().catch(() => [])) {
        if (known.has(allocId) || !isUuid(allocId)) continue;
        const [loopback] = await this.#links(['-n', allocId], ['dev', 'lo']);
        if (loopback?.ifalias === `${OWNER}:${nodeId}`) await this.#remove(allocId);
      }
    });
  }

  /** Removes the file of a dead namespace, which survives a reboot if `/run` is on a disk. */
  async #isUsable(allocId: string): Promise<boolean> {
    if (!(await this.#namespaces()).includes(allocId)) return false;
    try {
      await this.#links(['-n', allocId], ['dev', 'lo']);
      return true;
    } catch (error) {
      if (!DEAD_NAMESPACE.test(errorMessage(error))) throw error;
      await this.#remove(allocId);
      return false;
    }
  }

  async #create(request: GroupNetworkRequest, isThere: boolean): Promise<GroupNetwork> {
    const { allocId, nodeId, mode, hostname, ports, bridge } = request;
    if (!isThere) {
      await this.#ip(['netns', 'add', allocId]);
      await this.#ip(['-n', allocId, 'link', 'set', 'dev', 'lo', 'alias', `${OWNER}:${nodeId}`, 'up']);
    }
    const network = { namespace: `${NAMESPACES}/${allocId}`, address: '', hostname };
    if (mode === 'none') return network;
    const forwarding = new PortForwarding(bridge.name, this.#run);
    await this.#prepare(bridge);
    await forwarding.prepare(bridge);
    const known = isThere ? await this.#portOf(allocId) : undefined;
    const used = known === undefined ? await portInUse(ports, this.#run) : undefined;
    if (used !== undefined) throw new Error(`port ${used.value} is already in use on this node`);
    const address = known?.address ?? (await this.#connect(allocId, bridge));
    await forwarding.set(address, ports);
    return { ...network, address };
  }

  /** Creates the bridge unless it exists. */
  async #prepare({ name, subnet, gateway }: BridgeSettings): Promise<void> {
    const bridges = await this.#links([], ['type', 'bridge']);
    if (!bridges.some(({ ifname }) => ifname === name)) await this.#ip(['link', 'add', 'name', name, 'type', 'bridge']);
    await this.#ip(['address', 'replace', `${gateway}/${bitsOf(subnet)}`, 'dev', name]);
    await this.#ip(['link', 'set', 'dev', name, 'up']);
    // The second setting allows connections from 127.0.0.1 to forwarded ports.
    for (const setting of ['ip_forward', `conf/${name}/route_localnet`]) {
      const file = `/proc/sys/net/ipv4/${setting}`;
      await this.#run('sh', ['-c', `[ "$(cat ${file})" = 1 ] || echo 1 >${file}`]);
    }
  }

  /** Connects a namespace to the bridge. @returns its address */
  async #connect(allocId: string, bridge: BridgeSettings): Promise<string> {
    const used = (await this.#ports()).filter((port) => port.bridge === bridge.name).map(({ address }) => address);
    const address = freeAddress(bridge, new Set(used));
    if (address === undefined) throw new Error(`no address is free in ${bridge.subnet}`);
    const device = deviceOf(allocId);
    const inside = ['-n', allocId];
    await this.#ip(['link', 'add', 'name', device, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', allocId]);
    await this.#ip(['link', 'set', 'dev', device, 'alias', `${OWNER}:${address}`, 'master', bridge.name, 'up']);
    // Without hairpin mode, a group could not reach itself through a host port.
    await this.#ip(['link', 'set', 'dev', device, 'type', 'bridge_slave', 'hairpin', 'on']);
    await this.#ip([...inside, 'address', 'add', `${address}/${bitsOf(bridge.subnet)}`, 'dev', 'eth0']);
    await this.#ip([...inside, 'link', 'set', 'dev', 'eth0', 'up']);
    await this.#ip([...inside, 'route', 'add', 'default', 'via', bridge.gateway]);
    return address;
  }

  /** Tries every step, even if another one fails. */
  async #remove(allocId: string): Promise<void> {
    const port = await this.#portOf(allocId);
    const isThere = (await this.#namespaces()).includes(allocId);
    const steps = [
      ...(port === undefined
        ? []
        : [
            () => new PortForwarding(port.bridge, this.#run).clear(port.address),
            // Would otherwise stay as long as a process uses the namespace.
            () => this.#ip(['link', 'delete', 'dev', port.device]),
          ]),
      ...(isThere ? [() => this.#ip(['netns', 'delete', allocId])] : []),
    ];
    const problems: string[] = [];
    for (const step of steps) {
      try {
        await step();
      } catch (error) {
        problems.push(errorMessage(error));
      }
    }
    if (problems.length > 0) throw new Error(problems.join('; '));
  }

  async #portOf(allocId: string): Promise<Port | undefined> {
    return (await this.#ports()).find(({ device }) => device === deviceOf(allocId));
  }

  async #ports(): Promise<readonly Port[]> {
    return (await this.#links([], ['type', 'veth'])).flatMap(({ ifname, master = '', ifalias = '' }) => {
      const [owner, address = ''] = ifalias.split(':');
      return owner === OWNER ? [{ device: ifname, bridge: master, address }] : [];
    });
  }

  async #links(options: readonly string[], filter: readonly string[]): Promise<readonly Link[]> {
    return parsed(await this.#ip([...options, '-j', 'link', 'show', ...filter])) as readonly Link[];
  }

  async #namespaces(): Promise<readonly string[]> {
    const found = parsed(await this.#ip(['-j', 'netns', 'list'])) as readonly { readonly name: string }[];
    return found.map(({ name }) => name);
  }

  #ip(args: readonly string[]): Promise<string> {
    return this.#run('ip', args);
  }

  #serialized<T>(change: () => Promise<T>): Promise<T> {
    const next = this.#latest.then(change);
    this.#latest = next.catch(() => undefined);
    return next;
  }
}

/** Names of interfaces have at most 15 characters. */
const deviceOf = (allocId: string): string => `v${allocId.slice(0, 8)}`;

const bitsOf = (subnet: string): string => subnet.split('/')[1] ?? '';

/** `ip -j` prints nothing instead of an empty list, and empty objects for what a filter leaves out. */
const parsed = (text: string): readonly object[] =>
  text.trim() === '' ? [] : (JSON.parse(text) as readonly object[]).filter((item) => Object.keys(item).length > 0);
