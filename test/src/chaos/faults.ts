import { listProcesses, signalAll, type NetworkFault, type SeededRandom, type TcpProxy } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import type { ChaosRegion, Member } from './region.js';

/** A fault that is injected into a region and can be undone. */
export interface Fault {
  readonly name: string;
  /** Agents that it may stop or disconnect. */
  readonly hit: readonly Member[];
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
      ...(region.hasOwnDisks ? [async () => filled(member)] : []),
    ]),
    async () => supervisorKilled(worker),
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

/** Shrinks the disk to what is stored on it. */
function filled(member: Member): Fault {
  const { name, dataDirectory, diskSize } = member;
  const { blocks, bfree, bsize } = statfsSync(dataDirectory);
  const resize = (size: string): void => void spawnSync('mount', ['-o', `remount,size=${size}`, dataDirectory]);
  resize(`${(blocks - bfree) * bsize}`);
  return { name: `disk of ${name} full`, hit: [member], heal: async () => resize(diskSize) };
}
