import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Whether etcd is installed. Tests that need it are reported as skipped otherwise. */
export const HAS_ETCD = spawnSync('etcd', ['--version']).status === 0;

/** Real etcd members for a test, on loopback addresses of their own. */
export class EtcdCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'steppe-etcd-'));
  readonly #members: (ChildProcess | undefined)[];
  readonly #hosts: string[];
  readonly #network: string;
  readonly #flags: readonly string[];
  readonly #scheme: string;

  /**
   * @param network - the first three bytes of the members' addresses, such as `127.91.3`; every test file needs its own
   * @param scheme - how clients reach the members; `https` needs flags for the certificates
   * @param flags - for every member, in addition to those that form the cluster
   */
  constructor({
    network,
    size = 1,
    scheme = 'http',
    flags = [],
  }: { network: string; size?: number; scheme?: 'http' | 'https'; flags?: readonly string[] }) {
    this.#network = network;
    this.#hosts = Array.from({ length: size }, (_, i) => `${network}.${i + 1}`);
    this.#members = this.#hosts.map(() => undefined);
    this.#flags = flags;
    this.#scheme = scheme;
  }

  /** `host:port` of all members. */
  get addresses(): readonly string[] {
    return this.#hosts.map((host) => `${host}:2379`);
  }

  async start(): Promise<void> {
    for (const i of this.#hosts.keys()) this.startMember(i);
    await Promise.all(this.#hosts.map((host) => answers(host)));
  }

  /** Adds a learner, which copies the data of the others and answers no requests. @returns its `host:port` */
  async addLearner(): Promise<string> {
    const host = `${this.#network}.${this.#hosts.length + 1}`;
    const body = JSON.stringify({ peerURLs: [`http://${host}:2380`], isLearner: true });
    const reply = await fetch(`${this.#scheme}://${this.addresses[0]}/v3/cluster/member/add`, { method: 'POST', body });
    if (!reply.ok) throw new Error(await reply.text());
    this.#hosts.push(host);
    this.startMember(this.#hosts.length - 1, 'existing');
    await answers(host);
    return `${host}:2379`;
  }

  /** Starts a member, or starts it again with its previous data. */
  startMember(i: number, state: 'new' | 'existing' = 'new'): void {
    const host = this.#hosts[i] as string;
    const args = {
      name: `m${i}`,
      'data-dir': join(this.#directory, `m${i}`),
      'listen-client-urls': `${this.#scheme}://${host}:2379`,
      'advertise-client-urls': `${this.#scheme}://${host}:2379`,
      'listen-peer-urls': `http://${host}:2380`,
      'initial-advertise-peer-urls': `http://${host}:2380`,
      'initial-cluster': this.#hosts.map((each, n) => `m${n}=http://${each}:2380`).join(),
      'initial-cluster-state': state,
      'heartbeat-interval': '50',
      'election-timeout': '500',
      'log-level': 'error',
    };
    const flags = Object.entries(args).flatMap(([name, value]) => [`--${name}`, value]);
    this.#members[i] = spawn('etcd', [...flags, ...this.#flags], { stdio: 'ignore' });
  }

  /** Stops a member and starts it again. @param change - runs in between, for example to change the member's data */
  async restartMember(i: number, change: (directory: string) => void = () => undefined): Promise<void> {
    const member = this.#members[i];
    const ended = new Promise((resolve) => member?.once('exit', resolve));
    member?.kill('SIGKILL');
    await ended;
    change(join(this.#directory, `m${i}`));
    this.startMember(i);
    await answers(this.#hosts[i] as string);
  }

  /** Copies the data of the only member. {@link restore} brings it back, as an administrator does with a backup. */
  backUp(): Promise<void> {
    return this.restartMember(0, (directory) => cpSync(directory, `${directory}.backup`, { recursive: true }));
  }

  restore(): Promise<void> {
    return this.restartMember(0, (directory) => {
      rmSync(directory, { recursive: true });
      cpSync(`${directory}.backup`, directory, { recursive: true });
    });
  }

  /** `SIGKILL` ends a member, `SIGSTOP` pauses it, `SIGCONT` resumes it. */
  signal(i: number, signal: NodeJS.Signals): void {
    this.#members[i]?.kill(signal);
  }

  async stop(): Promise<void> {
    const ended = this.#members.map(
      (member) =>
        new Promise<void>((resolve) => {
          if (member === undefined || member.exitCode !== null || member.signalCode !== null) resolve();
          else member.once('exit', () => resolve());
        }),
    );
    for (const member of this.#members) member?.kill('SIGKILL');
    await Promise.all(ended);
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Resolves once the member accepts connections. */
async function answers(host: string): Promise<void> {
  for (let attempt = 0; attempt < 2_400; attempt += 1) {
    const isUp = await new Promise<boolean>((resolve) => {
      const socket = connect({ host, port: 2379 }, () => resolve(true));
      socket.once('error', () => resolve(false));
      socket.once('close', () => resolve(false));
      socket.once('connect', () => socket.destroy());
    });
    if (isUp) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`etcd on ${host} does not answer`);
}
