import { EtcdCluster } from '@steppe/state/testing';
import { ownLoopbackNetwork, TcpProxy, type SeededRandom } from '@steppe/testing';
import { cutOff, type Fault } from './faults.js';
import type { ChaosRegion, Member } from './region.js';
import type { RegionStorage } from './region-storage.js';

const SIZE = 3;
const LEASE_SECONDS = 2;

/** Three etcd members that somebody else runs. Each server reaches each of them through a proxy. */
export class ExternalEtcd implements RegionStorage {
  readonly servers = 3;
  readonly diskMb = 160;
  readonly #etcd: EtcdCluster;
  readonly #random: SeededRandom;
  /** By server name. */
  readonly #proxies = new Map<string, readonly TcpProxy[]>();

  constructor(random: SeededRandom) {
    this.#etcd = new EtcdCluster({ network: ownLoopbackNetwork(), size: SIZE });
    this.#random = random;
  }

  start(): Promise<void> {
    return this.#etcd.start();
  }

  async settings({ name }: Member): Promise<{ readonly server: string }> {
    const proxies = this.#proxies.get(name) ?? (await this.#connect(name));
    const addresses = proxies.map(({ address: { host, port } }) => `${host}:${port}`);
    return {
      server: `state { engine = "etcd" etcd {
        addresses = ${JSON.stringify(addresses)} prefix = "/chaos" lease_ttl = "${LEASE_SECONDS}s" } }`,
    };
  }

  faults(_: ChaosRegion, server: Member): readonly (() => Promise<Fault>)[] {
    const proxies = this.#proxies.get(server.name) ?? [];
    const etcd = Math.floor(this.#random.next() * SIZE);
    return [
      async () => cutOff(server, proxies, 'held'),
      async () => cutOff(server, proxies, 'closed'),
      async () => {
        this.#etcd.signal(etcd, 'SIGSTOP');
        return { name: `etcd ${etcd} paused`, hit: [], heal: async () => this.#etcd.signal(etcd, 'SIGCONT') };
      },
      async () => {
        await this.#etcd.restartMember(etcd);
        return { name: `etcd ${etcd} killed and started again`, hit: [], heal: async () => undefined };
      },
    ];
  }

  async expectWhole(): Promise<void> {
    // The agents are not responsible for it.
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#proxies.values()].flat().map((proxy) => proxy.stop()));
    await this.#etcd.stop();
  }

  async #connect(name: string): Promise<readonly TcpProxy[]> {
    const proxies = this.#etcd.addresses.map(
      (address) => new TcpProxy({ host: address.split(':')[0] ?? '', port: 2379 }),
    );
    for (const proxy of proxies) await proxy.start({ host: '127.0.0.1', port: 0 });
    this.#proxies.set(name, proxies);
    return proxies;
  }
}
