import type { TaskGroup } from '@steppe/domain';
import { cniNetworkName, type JobNetwork, type NetworkStatus } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { errorMessage, goQuote } from '@steppe/values';
import type { GroupNetworkRequest, GroupNetworks } from '../drivers/group-networks.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import { taskAbilities } from '../drivers/task-abilities.js';
import type { DnsSettings, DriverAbilities, GroupNetwork } from '../drivers/alloc-context.js';
import type { CurrentAllocation } from '../hooks/allocation-hook.js';
import type { NameLister, TextReader } from '../host/text-reader.js';
import { bridgesOf, type BridgeOptions } from '../networks/bridge-options.js';
import { cniArgs } from '../networks/cni/cni-args.js';
import type { CniNetworks } from '../networks/cni/cni-port.js';
import type { EngineForwarding } from '../networks/engine-forwarding.js';
import type { NetworkWatch } from '../networks/network-watch.js';
import type { ResolverWatch } from '../networks/resolver-watch.js';
import type { TaskNameServer } from '../networks/task-name-server.js';
import { chooseResolver, type Resolver, type ResolverRequest } from '../drivers/resolver-settings.js';
import { GROUP_INTERFACE } from '../interpolation/port-variables.js';
import { interpolateForGroup } from '../interpolation/group-scope.js';

type Drivers = ReadonlyMap<string, TaskDriver>;
type Mode = ResolverRequest['mode'];

/** Networks that the node can create for groups. */
export interface NodeNetworks {
  /** For groups without a driver that creates its own; `undefined` if this node cannot create any. */
  readonly own?: GroupNetworks | undefined;
  /** For networks that a container engine holds; `undefined` if the agent may not change the firewall. */
  readonly engineForwarding?: Pick<EngineForwarding, 'add' | 'remove' | 'removeOthers'> | undefined;
  readonly cni?: CniNetworks | undefined;
  /** Without it, networks are only checked when a task starts. */
  readonly watch?: NetworkWatch | undefined;
  readonly resolverWatch?: ResolverWatch | undefined;
  /** Finds the configuration files of a local resolver. */
  readonly list?: NameLister | undefined;
  /** The agent's DNS server for tasks. */
  readonly nameServer?: TaskNameServer | undefined;
  readonly bridge: BridgeOptions;
  /** Whether the node has host networks, so that ports are bound to specific addresses. */
  readonly hasHostNetworks: boolean;
}

export interface AllocNetworkDeps {
  readonly drivers: Drivers;
  readonly networks: NodeNetworks;
  /** Reads files of the node. */
  readonly read: TextReader;
  readonly logger: Logger;
}

export interface AllocNetworkOptions {
  readonly allocId: string;
  readonly group: TaskGroup | undefined;
  /** The network that was created before the agent restarted. */
  readonly before?: GroupNetwork | undefined;
  /** Whether a network may have been created before the agent restarted, without being recorded. */
  readonly mayExist?: boolean;
}

/** The network of one allocation, if its group does not use the node's. */
export class AllocNetwork {
  readonly #allocId: string;
  readonly #deps: AllocNetworkDeps;
  readonly #mode: Mode;
  readonly #dns: DnsSettings | undefined;
  readonly #creator: GroupNetworks | undefined;
  #network: GroupNetwork | undefined;
  #creation: { readonly abort: AbortController; readonly done: Promise<void> } | undefined;
  #mayExist: boolean;
  /** Whether this process has verified that the recorded network exists. */
  #isVerified = false;
  #hasWarnedOfDns = false;

  constructor({ allocId, group, before, mayExist = false }: AllocNetworkOptions, deps: AllocNetworkDeps) {
    this.#allocId = allocId;
    this.#deps = deps;
    this.#mode = modeOf(group?.networks[0]);
    this.#dns = group?.networks[0]?.dns;
    this.#creator = group === undefined ? undefined : creatorFor(group, deps);
    this.#network = before;
    // CNI attachments have records of their own, which may be ahead of the allocation's.
    this.#mayExist = this.#mode === 'cni' || (mayExist && this.#mode !== 'host');
  }

  /** Whether the group uses the node's network. */
  get isOfNode(): boolean {
    return this.#mode === 'host';
  }

  /** `undefined` for the node's network, and before it has been created. */
  get current(): GroupNetwork | undefined {
    return this.#network;
  }

  /** Addresses for the servers; `undefined` if the group uses the node's network and name servers. */
  get status(): NetworkStatus | undefined {
    if (this.#network === undefined && this.#dns === undefined) return undefined;
    const { address = '', addressIpv6 = '', interfaceName = GROUP_INTERFACE, dns } = this.#network ?? {};
    return { interfaceName: address === '' ? '' : interfaceName, address, addressIpv6, dns: this.#dns ?? dns };
  }

  /** DNS settings for a task of a driver with these abilities. */
  async resolver(abilities: DriverAbilities, interpolate: (text: string) => string): Promise<Resolver> {
    const { logger, networks, read } = this.#deps;
    const { nameServer } = networks;
    if (this.#mode === 'host' && this.#dns === undefined && nameServer === undefined) return {};
    const wanted =
      this.#dns === undefined
        ? this.#network?.dns
        : {
            servers: this.#dns.servers.map(interpolate),
            searches: this.#dns.searches.map(interpolate),
            options: this.#dns.options.map(interpolate),
          };
    const engineGateway = bridgesOf(networks.bridge).ofEngine.gateway;
    const request = { wanted, mode: this.#mode, network: this.#network, engineGateway, abilities, nameServer };
    const resolver = await chooseResolver(request, { read, list: networks.list });
    if (resolver.isUnreachable === true && !this.#hasWarnedOfDns) {
      this.#hasWarnedOfDns = true;
      logger.warn('no name server of the node can be reached from the network of a task', {
        alloc_id: this.#allocId,
        remedy: 'set network { dns { servers } } in the group, or add a non-loopback IPv4 server to /etc/resolv.conf',
      });
    }
    return resolver;
  }

  /** Whether the container that holds the network may have ended. Asking its engine would cost much more. */
  async mayHaveLostHolder(): Promise<boolean> {
    const { containerId, namespace = '' } = this.#network ?? {};
    if (containerId === undefined) return false;
    if (!this.#isVerified) return true;
    const cgroups = await this.#deps.read(namespace.replace(/ns\/net$/, 'cgroup')).catch(() => '');
    return !cgroups.includes(containerId);
  }

  /** Whether something may have to be removed. */
  get isPresent(): boolean {
    return this.#network !== undefined || this.#mayExist;
  }

  /** Stops waiting for the creation in progress, for example while an image is being pulled. */
  cancel(): void {
    this.#creation?.abort.abort(new Error('the network is no longer needed'));
  }

  /**
   * Creates the network, or verifies that the known one still exists. Only one of concurrent callers is told of a
   * change.
   */
  async ensure(current: CurrentAllocation): Promise<'unchanged' | 'created' | 'replaced'> {
    // The container that holds a network may die at any time; a namespace that the agent created lasts until a reboot.
    if (this.#mode === 'host' || (this.#isVerified && this.#network?.containerId === undefined)) return 'unchanged';
    if (this.#creation !== undefined) return this.#creation.done.then(() => 'unchanged');
    const before = this.#network;
    const abort = new AbortController();
    this.#mayExist = true;
    this.#creation = { abort, done: this.#create(current, abort.signal) };
    try {
      await this.#creation.done;
    } finally {
      this.#creation = undefined;
    }
    if (before === undefined) return 'created';
    const { namespace, address } = this.#network ?? before;
    return namespace === before.namespace && address === before.address ? 'unchanged' : 'replaced';
  }

  /** Removes the network. Never rejects. */
  async remove(): Promise<void> {
    this.cancel();
    await this.#creation?.done.catch(() => undefined);
    if (this.#mode === 'cni') await this.#deps.networks.cni?.detach(this.#allocId);
    try {
      await this.#creator?.remove(this.#allocId);
    } catch (error) {
      this.#deps.logger.warn('failed to remove allocation network', {
        alloc_id: this.#allocId,
        error: errorMessage(error),
      });
    }
    const { own, engineForwarding } = this.#deps.networks;
    if (this.#creator !== own) await engineForwarding?.remove(this.#allocId);
    this.#network = undefined;
    this.#mayExist = false;
  }

  async #create(current: CurrentAllocation, signal: AbortSignal): Promise<void> {
    const { networks } = this.#deps;
    const { allocation, group, node } = current;
    const mode = group.networks[0]?.mode ?? '';
    const name = cniNetworkName(mode);
    if (this.#creator === undefined || (name !== undefined && networks.cni === undefined)) {
      throw new Error(`this node cannot create a network with the mode "${mode}"`);
    }
    const hostname = interpolateForGroup(group.networks[0]?.hostname ?? '', current);
    if (hostname !== '' && !HOSTNAME.test(hostname)) {
      throw new Error(`network hostname ${goQuote(hostname)} is not a valid DNS name`);
    }
    const { bridge, hasHostNetworks } = networks;
    const { ofAgent, ofEngine } = bridgesOf(bridge);
    const isEverywhere = !hasHostNetworks && (bridge.bindsEveryAddress ?? true);
    const ports = allocation.allocatedResources?.shared?.ports ?? [];
    const request: GroupNetworkRequest = {
      allocId: this.#allocId,
      nodeId: node.id,
      mode: mode === 'bridge' ? mode : 'none',
      hostname,
      ports: isEverywhere ? ports.map((port) => ({ ...port, hostIp: '' })) : ports,
      bridge: this.#creator === networks.own ? ofAgent : ofEngine,
      signal,
    };
    const created = await this.#creator.create(request, this.#network);
    const { containerId, address, namespace } = created;
    const attached =
      name === undefined
        ? undefined
        : await networks.cni?.attach({ ...request, name, namespace, args: cniArgs(current), signal });
    this.#network = { ...created, ...attached };
    this.#isVerified = true;
    if (containerId === undefined || address === '' || attached !== undefined) return;
    const mayHaveEnded = (): Promise<boolean> => this.mayHaveLostHolder();
    await networks.engineForwarding?.add({ ...request, address, namespace, mayHaveEnded });
  }
}

/** DNS labels: letters, digits and inner hyphens. */
const HOSTNAME = /^(?=.{1,253}$)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/i;

/** Containers can only join a network that their engine has created, so their driver decides for the whole group. */
const creatorFor = ({ tasks }: TaskGroup, { drivers, networks }: AllocNetworkDeps): GroupNetworks | undefined =>
  tasks.map(({ driver }) => drivers.get(driver)?.groupNetworks).find((each) => each !== undefined) ?? networks.own;

function modeOf(network: JobNetwork | undefined): Mode {
  const mode = network?.mode ?? '';
  if (mode === 'bridge' || mode === 'none') return mode;
  return cniNetworkName(mode) === undefined ? 'host' : 'cni';
}

/** Why the tasks of a group cannot use the network that it asks for; `undefined` if they can. */
export function networkProblem({ networks: [network], tasks }: TaskGroup, drivers: Drivers): string | undefined {
  const mode = modeOf(network);
  const hasHostname = network !== undefined && network.hostname !== '';
  if (mode === 'host') {
    return hasHostname ? 'hostname cannot be set on task group using "host" networking mode' : undefined;
  }
  for (const { name, driver, config } of tasks) {
    const known = drivers.get(driver);
    // The task itself reports a missing driver.
    if (known === undefined) continue;
    const { groupNetwork, hostname } = taskAbilities(known, { config });
    if (!groupNetwork) return `task ${name} does not support ${goQuote(network?.mode ?? mode)} networking mode`;
    if (hasHostname && !hostname) return `hostname is not currently supported on driver ${driver}`;
  }
  return undefined;
}
