import type { Logger } from '@steppe/runtime';
import type { BridgeSettings } from '../drivers/group-networks.js';
import { runProgram, type RunProgram } from '../host/run-program.js';
import { readText } from '../host/text-reader.js';
import { BridgeDevice } from './bridge-device.js';
import { bridgesOf, type BridgeOptions } from './bridge-options.js';
import { onNetworkChecksum, readNetworkChecksum } from './drift-check.js';
import { openDnsPort } from './firewall/dns-port.js';
import { readLinks } from './links.js';
import { RepairLog } from './repair-log.js';
import { readResolvConf } from './resolv-conf.js';

/**
 * The node's address on the agent's bridge, as the place of a DNS server. Tasks on the other bridges of the node reach it
 * through their default route, so one address serves them all.
 */
export class DnsGateway {
  readonly #bridge: BridgeSettings;
  readonly #engineSubnet: string;
  readonly #run: RunProgram;
  readonly #device: BridgeDevice;
  readonly #log: RepairLog;
  /** Checksum of a state in which nothing had to be repaired. */
  #settled: string | undefined;
  /** What the checks of group networks have read since the last repair. */
  #overheard: string | undefined;

  constructor(
    options: BridgeOptions,
    { logger, run = runProgram }: { readonly logger: Logger; readonly run?: RunProgram },
  ) {
    const { ofAgent, ofEngine } = bridgesOf(options);
    this.#bridge = ofAgent;
    this.#engineSubnet = ofEngine.subnet;
    this.#run = run;
    this.#device = new BridgeDevice(run);
    this.#log = new RepairLog(logger);
  }

  get address(): string {
    return this.#bridge.gateway;
  }

  /** Whether the node has the address, so that tasks from before the agent's start may be using it. */
  async exists(): Promise<boolean> {
    const links = await readLinks(this.#run).catch(() => []);
    return links.some(({ addresses }) => addresses.includes(this.address));
  }

  /**
   * Creates or repairs the bridge, and opens port 53 in the firewall. Rejects if the node cannot have the bridge.
   * @returns whether there was nothing to do
   */
  async prepare(): Promise<boolean> {
    const { changes } = this.#log;
    const restored = await this.#device.prepare(this.#bridge, await readLinks(this.#run));
    await openDnsPort(this.#bridge, { run: this.#run, log: this.#log });
    return restored.length === 0 && changes === this.#log.changes && !this.#log.hasFailed('dns');
  }

  /** Calls back when the checks of group networks see a change. While they run, a quiet repair starts no program. */
  onDrift(listener: () => void): () => void {
    return onNetworkChecksum((checksum) => {
      this.#overheard = checksum;
      if (this.#settled !== undefined && checksum !== this.#settled) listener();
    });
  }

  /** Prepares again, if the kernel's network state has changed. */
  async repair(): Promise<void> {
    const isVouchedFor = this.#overheard !== undefined && this.#overheard === this.#settled;
    this.#overheard = undefined;
    if (isVouchedFor) return;
    const checksum = await readNetworkChecksum(this.#run);
    if (checksum === this.#settled) return;
    this.#settled = undefined;
    if (await this.prepare()) this.#settled = checksum;
  }

  /** The IPv4 subnets of groups. */
  taskSubnets(): readonly string[] {
    return [this.#bridge.subnet, this.#engineSubnet];
  }

  /** The name servers of the node, without this one. */
  async readNodeServers(): Promise<readonly string[]> {
    const { servers } = await readResolvConf('/etc/resolv.conf', readText);
    // Without any, the C library asks the node itself.
    return servers.length === 0 ? ['127.0.0.1'] : servers.filter((server) => server !== this.address);
  }
}
