import { HAS_ETCD } from '@steppe/state/testing';
import { createTempDirectory, Program, removeDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mirrorOfOwnNode } from '../machine/workstation.js';
import { root } from '../workspace/workspace-dirs.js';

const PATH = `/run/shared/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:${process.env['PATH']}`;

/** Makes everything that an installation writes private to the mount namespace, and keeps it in memory. */
const PRIVATE_FILES = `
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir /run/shared /run/outer-proc
  mount --bind "$1" /run/shared
  mount --rbind /proc /run/outer-proc
  for path in /etc /usr/local; do
    mkdir -p /run/upper$path /run/work$path
    mount -t overlay -o lowerdir=$path,upperdir=/run/upper$path,workdir=/run/work$path overlay $path
  done
  for path in /root /var/lib /var/log; do mount -t tmpfs -o mode=755 tmpfs $path; done
  mkdir -p /etc/systemd/system /run/systemd/system`;

/** Whether this process may create hosts. */
const canCreateHosts = (): boolean =>
  process.getuid?.() === 0 &&
  spawnSync('unshare', [
    ...'--net --mount --uts --pid --fork bash -ec'.split(' '),
    `${PRIVATE_FILES}\nip link add lan type bridge\nip link add eth0 type veth`,
    'bash',
    tmpdir(),
  ]).status === 0;

/** Why a test cannot run a cluster on hosts, if it cannot. */
export function whyNoHosts(): string | undefined {
  if (!HAS_ETCD) return 'etcd is not installed';
  if (!['/usr/bin/node', '/usr/local/bin/node'].some((path) => existsSync(path)))
    return 'node is not installed in /usr';
  return canCreateHosts() ? undefined : 'needs root and namespaces';
}

export const whyNoSshHosts = (): string | undefined =>
  existsSync('/usr/sbin/sshd') ? whyNoHosts() : 'sshd is not installed';

/** Runs a script, and then idles to keep its namespaces alive. It ends with this process at the latest. */
export async function hold(prefix: readonly string[], script: string, ...args: readonly string[]): Promise<Program> {
  const command = [...prefix, 'bash', '-ec', `${script}\necho ready\nsleep infinity & wait`, 'bash', ...args];
  const holder = new Program('setpriv', ['--pdeathsig=KILL', ...command], { runner: [] });
  await holder.waitFor('ready\n');
  return holder;
}

/** Without a PID namespace around it, the `sleep` of `hold` would outlive its shell. */
export const OWN_PROCESSES = ['--pid', '--fork', '--kill-child'];

export async function release(holder: Program | undefined): Promise<void> {
  holder?.kill('SIGKILL');
  await holder?.exit;
}

/** A machine made of namespaces. Its files and address survive a power cycle; its processes do not. */
export class Host {
  #processes: Program | undefined;

  constructor(
    readonly name: string,
    private readonly machine: Program,
  ) {}

  async powerOn(): Promise<void> {
    const enter = ['nsenter', `--target=${this.machine.pid}`, '--net', '--mount', '--uts'];
    // Other processes get the IDs that the stand-in for systemctl has noted.
    this.#processes = await hold([...enter, 'unshare', ...OWN_PROCESSES, '--mount-proc'], 'rm -f /run/*.pid');
  }

  async powerOff(): Promise<void> {
    await release(this.#processes);
    this.#processes = undefined;
  }

  /** Runs a command as in one long session of root: variables and the working directory carry over. */
  async run(command: string): Promise<{ readonly code: number | undefined; readonly output: string }> {
    if (this.#processes === undefined) throw new Error(`${this.name} is powered off`);
    const { pid } = this.#processes;
    // Commands may run concurrently, so the file is replaced atomically.
    const session = `cd; touch ~/.session; source ~/.session; set -aeo pipefail
${command}
{ export -p; echo "cd $PWD"; } > ~/.session.$$; /bin/mv ~/.session.$$ ~/.session`;
    const enter = [`--target=${pid}`, '--net', '--mount', '--uts', `--pid=/proc/${pid}/ns/pid_for_children`];
    const environment = ['env', '-i', 'HOME=/root', `PATH=${PATH}`];
    const shell = new Program('nsenter', [...enter, ...environment, 'bash', '--norc', '-c', session], { runner: [] });
    return { code: await shell.exit, output: shell.output };
  }

  async remove(): Promise<void> {
    await this.powerOff();
    await release(this.machine);
  }
}

/** Hosts in 10.0.0.0/24, on a bridge that has no connection to the real machine. The programs of `stand-ins` are first in their path. */
export class TestHosts {
  readonly all: Host[] = [];
  #shared: string | undefined;
  #bridge: Program | undefined;

  /** @param addresses - by host name */
  async create(addresses: Readonly<Record<string, string>>): Promise<void> {
    const shared = (this.#shared = sharedFiles());
    const bridge = 'ip link add lan type bridge; ip link set lan up';
    this.#bridge = await hold(['unshare', '--net', ...OWN_PROCESSES], bridge);
    for (const [name, address] of Object.entries(addresses)) {
      const script = `${PRIVATE_FILES}
        echo ${name} > /proc/sys/kernel/hostname
        ip link add eth0 type veth peer name ${name} netns /proc/${this.#bridge.pid}/ns/net
        nsenter --net=/proc/${this.#bridge.pid}/ns/net ip link set ${name} master lan up
        ip address add ${address}/24 dev eth0
        ip link set lo up
        ip link set eth0 up
        ip route add default dev eth0`;
      const machine = await hold(['unshare', '--net', '--mount', '--uts', ...OWN_PROCESSES], script, shared);
      // Tells the stand-in for scp where the files of this address are.
      writeFileSync(join(shared, address), String(machine.pid));
      const host = new Host(name, machine);
      this.all.push(host);
      await host.powerOn();
    }
  }

  /** Starts the real sshd on all hosts, and gives them a key for each other, and a mirror of Node.js. */
  async startSsh(mirror: string = mirrorOfOwnNode()): Promise<void> {
    const { shared } = this;
    cpSync(mirror, join(shared, 'mirror'), { recursive: true });
    spawnSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(shared, 'key')]);
    for (const host of this.all) {
      const { code, output } = await host.run(`mkdir -p /run/sshd ~/.ssh
        install -m 600 /run/shared/key ~/.ssh/id_ed25519
        install -m 600 /run/shared/key.pub ~/.ssh/authorized_keys
        echo "10.0.0.* $(cat /run/shared/key.pub)" > ~/.ssh/known_hosts
        /usr/sbin/sshd -f /dev/null -h ~/.ssh/id_ed25519 -o "SetEnv PATH=$PATH"
        STEPPE_NODE_MIRROR=/run/shared/mirror`);
      if (code !== 0) throw new Error(`sshd did not start on ${host.name}: ${output}`);
    }
  }

  /** The directory that all hosts see as `/run/shared`. */
  get shared(): string {
    if (this.#shared === undefined) throw new Error('the hosts have not been created');
    return this.#shared;
  }

  async remove(): Promise<void> {
    await Promise.all([...this.all.map((host) => host.remove()), release(this.#bridge)]);
    if (this.#shared !== undefined) removeDirectory(this.#shared);
  }
}

/** Copies what hosts need from the repository, which may be hidden from them, or from their users. */
function sharedFiles(): string {
  const shared = createTempDirectory();
  const copies = {
    bin: 'test/src/docs/stand-ins',
    examples: 'examples',
    'node_modules/@lmdb': 'apps/server/node_modules/@lmdb',
    packaging: 'packaging',
    server: 'apps/server/dist/bundle',
    worker: 'apps/worker/dist/bundle',
  };
  for (const [to, from] of Object.entries(copies))
    cpSync(join(root, from), join(shared, to), { recursive: true, dereference: true });
  for (const path of ['.', 'server', 'worker', 'server/main.mjs', 'worker/main.mjs'])
    chmodSync(join(shared, path), 0o755);
  return shared;
}
