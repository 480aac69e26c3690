import {
  listProcesses,
  ownLoopbackHost,
  signalAll,
  type NetworkFault,
  type SeededRandom,
  type TcpProxy,
} from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, statfsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CAN_HANG_MOUNTS, freezeDisk, hangMount } from '../kit/sick-mounts.js';
import type { ChaosRegion, Member } from './region.js';

/** A fault that is injected into a region and can be undone. */
export interface Fault {
  readonly name: string;
  /** Agents that it may stop or disconnect. */
  readonly hit: readonly Member[];
  /** Whether no further fault may follow before it is undone: a process on a stalled disk cannot even be killed. */
  readonly isLast?: boolean;
  heal(): Promise<void>;
}

/**
 * Chooses and injects the next fault.
 * @param leader - name of the server that leads; every second fault of a server hits this one
 */
export async function inflict(region: ChaosRegion, random: SeededRandom, leader?: string): Promise<Fault> {
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T;
  const [any, worker] = [pick(region.servers), pick(region.workers)];
  const server = random.next() < 0.5 ? any : (region.servers.find(({ name }) => name === leader) ?? any);
  const faults: readonly (() => Promise<Fault>)[] = [
    ...[server, worker].flatMap((member) => [
      () => killed(region, member),
      async () => paused(member),
      ...(region.hasOwnDisks ? [async () => filled(member), async () => stalled(member)] : []),
    ]),
    async () => supervisorKilled(worker),
    () => misadvertised(region, server),
    ...(CAN_HANG_MOUNTS ? [async () => mountHung(region)] : []),
    ...region.storage.faults(region, server),
  ];
  return pick(faults)();
}

/** Kills an agent and starts it again at once. Unlike other faults, this costs no node its tasks or its disk. */
export async function crashAgent(region: ChaosRegion, random: SeededRandom, leader?: string): Promise<string> {
  const victims = [...region.workers, ...region.servers.filter(({ name }) => name === leader)];
  const fault = await killed(region, victims[Math.floor(random.next() * victims.length)] as Member);
  await fault.heal();
  return fault.name;
}

/** Interrupts connections of a server. */
export function cutOff(server: Member, proxies: readonly TcpProxy[], how: NetworkFault): Fault {
  const set = (fault: NetworkFault): void => {
    for (const proxy of proxies) proxy.setFault(fault);
  };
  set(how);
  return { name: `connections of ${server.name} ${how}`, hit: [server], heal: async () => set('none') };
}

async function killed(region: ChaosRegion, member: Member): Promise<Fault> {
  await region.kill(member);
  return { name: `${member.name} killed`, hit: [member], heal: () => region.launch(member) };
}

/** Its tasks have to go on without it. */
function supervisorKilled({ name, dataDirectory }: Member): Fault {
  const supervisors = listProcesses().filter(({ args: [title = ''] }) =>
    title.startsWith(`steppe-task-supervisor ${dataDirectory}`),
  );
  signalAll(
    supervisors.map(({ pid }) => pid),
    'SIGKILL',
  );
  return { name: `supervisor of ${name} killed`, hit: [], heal: async () => undefined };
}

function paused(member: Member): Fault {
  const { name, agent } = member;
  agent?.program.kill('SIGSTOP');
  return { name: `${name} paused`, hit: [member], heal: async () => agent?.program.kill('SIGCONT') };
}

function filled(member: Member): Fault {
  const ballast = join(member.dataDirectory, 'ballast');
  const { bavail, bsize } = statfsSync(member.dataDirectory);
  const script = 'fallocate -l "$1" "$0"; cat /dev/zero >>"$0"';
  spawnSync('sh', ['-c', script, ballast, `${bavail * bsize}`]);
  return { name: `disk of ${member.name} full`, hit: [member], heal: () => rm(ballast, { force: true }) };
}

function stalled(member: Member): Fault {
  const thaw = freezeDisk(member.dataDirectory);
  return { name: `disk of ${member.name} stalled`, hit: [member], isLast: true, heal: async () => thaw() };
}

/** All agents share the mount table, and each is asked about its machine several times. */
function mountHung(region: ChaosRegion): Fault {
  const mountPoint = join(region.directory, `nas-${randomUUID()}`);
  mkdirSync(mountPoint);
  const remove = hangMount(mountPoint);
  for (const { agent, kind } of region.members) {
    const path = kind === 'server' ? '/v1/agent/host' : '/v1/client/stats';
    for (let n = 0; n < 5; n += 1) void agent?.request(path).catch(() => undefined);
  }
  return { name: 'a mount hangs', hit: [], heal: async () => remove() };
}

/** Restarts a server with an address for clients at which nobody listens. */
async function misadvertised(region: ChaosRegion, server: Member): Promise<Fault> {
  const restart = async (config: string): Promise<void> => {
    await region.kill(server);
    server.config = config;
    await region.launch(server);
  };
  await restart(`advertise { rpc = "${ownLoopbackHost()}" }`);
  return { name: `${server.name} advertises an unreachable address`, hit: [server], heal: () => restart('') };
}
