import type { BridgeSettings } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';
import { macOf } from './ipv4.js';
import { readLinks, type Link } from './links.js';

type Veth = Readonly<Record<'namespace' | 'device' | 'alias' | 'address', string>>;

/** The address of a bridge that has lost its last port. */
const NO_MAC = '00:00:00:00:00:00';

/** Creates and repairs a bridge, and the connections of groups to it. */
export class BridgeDevice {
  readonly #run: RunProgram;
  /** Indexes of the bridges whose MAC address this process has pinned. */
  readonly #pinned = new Set<number>();

  constructor(run: RunProgram) {
    this.#run = run;
  }

  /** @returns the parts that were missing */
  async prepare({ name, subnet, gateway }: BridgeSettings, links: readonly Link[]): Promise<readonly string[]> {
    const link = links.find((each) => each.name === name && each.kind === 'bridge');
    if (link === undefined) await this.#create(name, gateway);
    else await this.pin(link.mac === NO_MAC ? { ...link, mac: macOf(gateway) } : link);
    if (link?.isUp === true && link.addresses.includes(gateway)) return [];
    await this.#runIp('address', 'replace', `${gateway}/${bitsOf(subnet)}`, 'dev', name);
    await this.#runIp('link', 'set', 'dev', name, 'up');
    return [`interface ${name}`];
  }

  /**
   * Makes a bridge keep its current MAC address, which groups have in their ARP caches. It would otherwise take the
   * lowest address of its ports whenever one comes or goes.
   */
  async pin({ index, name, mac }: Link): Promise<void> {
    if (this.#pinned.has(index) || mac === NO_MAC) return;
    await this.#runIp('link', 'set', 'dev', name, 'address', mac);
    this.#pinned.add(index);
  }

  /** Connects a namespace with a new veth pair. */
  async connect(bridge: BridgeSettings, veth: Veth): Promise<void> {
    const peer = ['name', 'eth0', 'address', macOf(veth.address), 'netns', veth.namespace];
    await this.#runIp('link', 'add', 'name', veth.device, 'type', 'veth', 'peer', ...peer);
    await this.configure(bridge, veth);
  }

  /** Can be repeated. The pair joins the bridge last, so that one without a bridge stands for any interrupted attempt. */
  async configure(bridge: BridgeSettings, { namespace, device, alias, address }: Veth): Promise<void> {
    await this.#runIp('link', 'set', 'dev', device, 'alias', alias, 'up');
    await this.#runIp('-n', namespace, 'address', 'replace', `${address}/${bitsOf(bridge.subnet)}`, 'dev', 'eth0');
    await this.#runIp('-n', namespace, 'link', 'set', 'dev', 'eth0', 'up');
    await this.#runIp('-n', namespace, 'route', 'replace', 'default', 'via', bridge.gateway);
    await this.attach(bridge.name, device);
  }

  async attach(bridge: string, device: string): Promise<void> {
    await this.#runIp('link', 'set', 'dev', device, 'master', bridge, 'up');
    // Without hairpin mode, a group could not reach itself through a host port.
    await this.#runIp('link', 'set', 'dev', device, 'type', 'bridge_slave', 'hairpin', 'on');
  }

  /** The agent's DNS server may create the bridge at the same time. */
  async #create(name: string, gateway: string): Promise<void> {
    try {
      await this.#runIp('link', 'add', 'name', name, 'address', macOf(gateway), 'type', 'bridge');
    } catch (error) {
      if (!(await readLinks(this.#run)).some((link) => link.name === name && link.kind === 'bridge')) throw error;
    }
  }

  #runIp(...args: readonly string[]): Promise<string> {
    return this.#run('ip', args);
  }
}

const bitsOf = (subnet: string): string => subnet.split('/')[1] ?? '';
