import { createTempDirectory, eventually, Program } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { hold, Host, OWN_PROCESSES, release, whyNoSshHosts } from '../docs/test-hosts.js';
import { root } from '../workspace/workspace-dirs.js';
import { mirrorOfOwnNode } from './workstation.js';

const SCRIPT = join(root, 'test/src/machine/rented-machine.sh');

/** The address 10.0.0.N is reached from elsewhere only as 198.51.100.N. A machine that is off is silent. */
const ROUTER = `
  mount -t tmpfs -o mode=755 tmpfs "$1"
  echo 1 > /proc/sys/net/ipv4/ip_forward
  [ ! -e /proc/sys/net/bridge ] || echo 0 | tee /proc/sys/net/bridge/bridge-nf-call-ip{,6}tables
  for network in cloud:10.0.0 internet:203.0.113; do
    ip link add "\${network%:*}" up type bridge
    ip address add "\${network#*:}.254/24" dev "\${network%:*}"
  done
  nft 'table ip provider {
    chain inbound { type nat hook prerouting priority -100; dnat ip prefix to ip daddr map { 198.51.100.0/24 : 10.0.0.0/24 }; }
    chain outbound { type nat hook postrouting priority 100; snat ip prefix to ip saddr map { 10.0.0.0/24 : 198.51.100.0/24 }; }
    chain private { type filter hook forward priority 0; oifname "cloud" ct state new ct original ip daddr 10.0.0.0/24 drop; }
    chain silence { type filter hook output priority 0; icmp type destination-unreachable drop; }
  }'`;

/** Where a host is connected, with the last number of its addresses. The internet also has IPv6. */
export interface Place {
  readonly network: 'cloud' | 'internet';
  readonly number: number;
}

export const innerAddressOf = ({ network, number }: Place): string =>
  `${network === 'cloud' ? '10.0.0' : '203.0.113'}.${number}`;

export const publicAddressOf = (place: Place): string =>
  place.network === 'cloud' ? `198.51.100.${place.number}` : innerAddressOf(place);

export const ipv6AddressOf = ({ number }: Place): string => `2001:db8::${number}`;

export function whyNoRentedMachines(): string | undefined {
  const missing = ['/lib/systemd/systemd', '/usr/sbin/nft'].find((path) => !existsSync(path));
  return whyNoSshHosts() ?? (missing && `${missing} is not installed`);
}

/** A host on the internet that sees the files of the test, and has a home and an `/etc/hosts` of its own. */
export class Laptop {
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  /** @returns the output. @throws unless the command ends with this code */
  async run(command: string, expectedCode = 0): Promise<string> {
    const { code, output } = await this.#host.run(command);
    if (code !== expectedCode) throw new Error(`${this.#host.name}$ ${command}\n${output}\nexit code: ${code}`);
    return output;
  }

  /** Which of these addresses and ports accept a connection. */
  async findOpen(endpoints: readonly (readonly [address: string, port: number])[]): Promise<readonly string[]> {
    const probes = endpoints.map(
      ([address, port]) =>
        `(timeout 5 bash -c ': </dev/tcp/${address}/${port}' 2>/dev/null && echo ${address}:${port}) &`,
    );
    return ((await this.run(`${probes.join('\n')}\nwait`)).match(/\S+/g) ?? []).toSorted();
  }
}

/**
 * Machines as a provider rents them out: their first process is the real systemd, they run the real sshd, and those in
 * the cloud are behind one-to-one NAT. Their disks are in memory, and nothing leads to the real machine's network.
 */
export class RentedMachines {
  /** Laptops see it. A `steppe` in it finds LMDB. */
  readonly shared = createTempDirectory();
  readonly #disks = join(this.shared, 'disks');
  readonly #key = join(this.shared, 'key');
  readonly #cgroups = `rented-${randomUUID()}`;
  readonly #laptops: Host[] = [];
  readonly #running = new Map<string, { readonly system: Program; readonly link: string }>();
  #router: Program | undefined;
  #links = 0;

  async start(): Promise<void> {
    mkdirSync(this.#disks);
    cpSync(mirrorOfOwnNode(), join(this.shared, 'mirror'), { recursive: true });
    cpSync(join(root, 'apps/server/node_modules/@lmdb'), join(this.shared, 'node_modules/@lmdb'), {
      recursive: true,
      dereference: true,
    });
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', this.#key]);
    this.#router = await hold(['unshare', '--net', '--mount', ...OWN_PROCESSES], ROUTER, this.#disks);
  }

  /** It can log in to all machines as root. */
  async addLaptop(name: string, number: number): Promise<Laptop> {
    const script = `bash ${SCRIPT} plug "$@"
      mount -t tmpfs -o mode=700 tmpfs /root
      install -D -m 600 ${this.#key} ~root/.ssh/id_ed25519
      echo "* $(cat ${this.#key}.pub)" > ~root/.ssh/known_hosts
      echo '127.0.0.1 localhost' > /root/hosts
      mount --bind /root/hosts /etc/hosts`;
    const namespaces = ['unshare', '--net', '--mount', '--uts', ...OWN_PROCESSES];
    const host = new Host(name, await hold(namespaces, script, ...this.#plug({ network: 'internet', number })));
    this.#laptops.push(host);
    await host.powerOn();
    const laptop = new Laptop(host);
    await laptop.run(`STEPPE_NODE_MIRROR=${this.shared}/mirror`);
    return laptop;
  }

  /** Resolves when a laptop can log in. A machine with the name of an earlier one has its disk. */
  async powerOn(name: string, place: Place): Promise<void> {
    const plug = this.#plug(place);
    const [, link = ''] = plug;
    const command = [
      ['--pdeathsig=KILL', 'bash', SCRIPT, 'in_cgroup', `${this.#cgroups}-${link}`],
      ['nsenter', `--target=${this.#router?.pid}`, '--mount'],
      ['unshare', '--net', '--mount', '--uts', '--ipc', '--cgroup', ...OWN_PROCESSES],
      ['bash', SCRIPT, 'boot', name, join(this.#disks, name), this.#key, ...plug],
    ];
    const system = new Program('setpriv', command.flat(), { runner: [] });
    this.#running.set(name, { system, link });
    await system.waitFor('ready\n');
    const [host] = this.#laptops;
    if (host === undefined) throw new Error('add a laptop first');
    await eventually(() => new Laptop(host).run(`ssh -o ConnectTimeout=2 root@${publicAddressOf(place)} true`));
  }

  /** Cuts the cable first, so that nobody hears of it. */
  async powerOff(name: string): Promise<void> {
    const machine = this.#running.get(name);
    if (machine === undefined) throw new Error(`${name} is not running`);
    execFileSync('nsenter', [`--target=${this.#router?.pid}`, '--net', 'ip', 'link', 'delete', machine.link]);
    this.#running.delete(name);
    await release(machine.system);
  }

  async remove(): Promise<void> {
    await Promise.all([
      ...[...this.#running.values()].map(({ system }) => release(system)),
      ...this.#laptops.map((host) => host.remove()),
    ]);
    await release(this.#router);
    execFileSync('bash', [SCRIPT, 'remove_cgroups', this.#cgroups]);
  }

  /** The arguments of the script's function. */
  #plug(place: Place): readonly string[] {
    const { network } = place;
    const addresses = [
      `${innerAddressOf(place)}/24`,
      ...(network === 'internet' ? [`${ipv6AddressOf(place)}/64`] : []),
    ];
    const gateway = innerAddressOf({ network, number: 254 });
    return [`${this.#router?.pid}`, `link${(this.#links += 1)}`, network, gateway, ...addresses];
  }
}
