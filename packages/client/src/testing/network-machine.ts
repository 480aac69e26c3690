import { eventually, programOnPath } from '@steppe/testing';
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { runProgram, type RunProgram } from '../host/run-program.js';
import { TOOL_PATH } from '../host/system-tools.js';

export const inside =
  (namespace: string): RunProgram =>
  (program, args, input) =>
    runProgram('nsenter', [`--net=/run/netns/${namespace}`, '--', program, ...args], input);

export const hasProgram = (name: string): boolean => programOnPath(name, ['/usr/sbin']) !== undefined;

export const canCreateNetworks = (): boolean =>
  process.platform === 'linux' &&
  spawnSync('unshare', ['--net', 'sh', '-c', 'ip link add name br0 type bridge && nft list tables'], {
    env: { PATH: TOOL_PATH },
  }).status === 0;

/**
 * A namespace that stands for a node at 10.99.0.5, so that the real machine keeps its interfaces and rules, and one for
 * another machine at 10.99.0.9.
 */
export class NetworkMachine {
  readonly name = `steppe-test-${randomUUID()}`;
  readonly outside = `${this.name}-out`;
  readonly run = inside(this.name);
  readonly #namespaces = [this.name, this.outside];
  readonly #processes: ChildProcess[] = [];

  async start(): Promise<this> {
    await runProgram('sh', ['-ec', `ip netns add ${this.name}; ip netns add ${this.outside}`]);
    const up = (device: string, address: string): string =>
      `ip address add ${address}/24 dev ${device}; ip link set ${device} up; ip link set lo up`;
    await this.sh(`ip link add m0 type veth peer name o0 netns ${this.outside}; ${up('m0', '10.99.0.5')}`);
    await inside(this.outside)('sh', ['-ec', up('o0', '10.99.0.9')]);
    return this;
  }

  sh(script: string): Promise<string> {
    return this.run('sh', ['-ec', script]);
  }

  /** An allocation id, whose namespace goes with this machine. */
  allocId(): string {
    const id = randomUUID();
    this.#namespaces.push(id);
    return id;
  }

  /** Starts a program that ends with this machine. */
  spawn(namespace: string, command: readonly string[]): void {
    const args = [`--net=/run/netns/${namespace}`, '--', ...command];
    this.#processes.push(spawn('nsenter', args, { stdio: 'ignore', env: { PATH: TOOL_PATH } }));
  }

  /** Starts a web server on port 80. */
  async serve(namespace: string): Promise<void> {
    this.spawn(namespace, ['busybox', 'httpd', '-f', '-p', '80', '-h', '/proc/sys/kernel']);
    await this.reach(namespace, '127.0.0.1');
  }

  /** Retries {@link NetworkMachine.fetch}, because a new interface takes a moment to pass packets. */
  reach(namespace: string, target: string): Promise<void> {
    return eventually(() => this.fetch(namespace, target));
  }

  /** Resolves if a server of {@link NetworkMachine.serve} answers. */
  async fetch(namespace: string, target: string): Promise<void> {
    await inside(namespace)('busybox', ['wget', '-q', '-O', '-', `http://${target}/ostype`]);
  }

  async stop(): Promise<void> {
    for (const child of this.#processes.toReversed()) {
      if (child.exitCode === null && child.signalCode === null && child.kill('SIGKILL')) await once(child, 'exit');
    }
    await runProgram('sh', ['-c', 'for name; do ip netns delete "$name"; done; true', 'sh', ...this.#namespaces]);
  }
}
