import { eventually, type SeededRandom } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { BuiltAgent } from '../kit/built-agent.js';
import { finished, steppe } from '../kit/programs.js';
import { get } from '../kit/requests.js';
import { copyDisk, replaceDisk } from '../kit/sick-mounts.js';
import { jumpClocks } from './clock-jump.js';
import type { Observers } from './operations.js';
import { RegionApi } from './region-api.js';
import type { ChaosRegion, Member } from './region.js';
import { duplicates, runningTasks } from './running-tasks.js';
import { isShort } from './short-tasks.js';
import { Witness } from './witness.js';

/** What a fault of a whole machine acts on. */
interface Scene extends Observers {
  readonly region: ChaosRegion;
  readonly random: SeededRandom;
  readonly api: RegionApi;
  readonly leader: Member;
  readonly server: Member;
  readonly worker: Member;
  /** Default: on `worker`. */
  readonly startWitness: (worker?: Member) => Promise<Witness>;
}

/** Each injects a fault, undoes it as an operator would, and throws an `Error` that names the harm. */
const FAULTS = {
  'power-cut:client': cutClient,
  'power-cut:server': cutServers,
  'clone:client': (scene) => clone(scene, scene.worker),
  'clone:server': (scene) => clone(scene, scene.server),
  'rollback:client': rollBackClient,
  'rollback:server': (scene) => (scene.region.servers.length === 1 ? rollBackRegion(scene) : rollBackMember(scene)),
  'damage:client': damageRecord,
  'damage:server': damageDatabase,
  clock: shiftClocks,
} satisfies Record<string, (scene: Scene) => Promise<void>>;

export type MachineFault = keyof typeof FAULTS;
export const MACHINE_FAULTS = Object.keys(FAULTS) as readonly MachineFault[];

/** How long an agent that says that it is held back gets to do harm anyway. */
const WATCH_MS = 5_000;

/**
 * Injects a fault of a whole machine, and undoes it.
 * @param options - `workers`: those that may be hit
 * @throws an `Error` that names the harm
 */
export async function inflictOnMachine(
  fault: MachineFault,
  options: Observers & Pick<Scene, 'region' | 'random'> & { readonly workers: readonly Member[] },
): Promise<void> {
  const { region, random, watch, writer, workers } = options;
  const [worker, any] = [pick(workers, random), pick(region.servers, random)];
  const leader = region.servers.find(({ name }) => name === watch.leader) ?? any;
  const server = pick([leader, any], random);
  const witnesses: Witness[] = [];
  const startWitness = async (on: Member = worker): Promise<Witness> => {
    const witness = new Witness(region, on);
    witnesses.push(witness);
    await witness.start();
    return witness;
  };
  try {
    await FAULTS[fault]({ ...options, api: new RegionApi(region), leader, server, worker, startWitness });
    await expectWrites({ region, writer });
  } finally {
    await Promise.allSettled(witnesses.map((witness) => witness.stop()));
  }
}

/** Whether a worker waits for the operator, because it does not recognize the state of the servers. */
export const isWaiting = ({ agent }: Member): Promise<boolean> => isUnhealthy(agent, 'accept-region');

async function cutClient(scene: Scene): Promise<void> {
  const [earlier, latest] = [await scene.startWitness(), await scene.startWitness()];
  await reboot(scene, scene.worker);
  for (const witness of [earlier, latest]) await witness.expectRestart();
}

/** All at once, so that none can supply what another has acknowledged without a flush. */
async function cutServers(scene: Scene): Promise<void> {
  const { region, writer, startWitness } = scene;
  const witness = await startWitness();
  await region.cutPower(region.servers);
  // Later updates would hide the loss.
  await writer.stop();
  await writer.rewind(writer.checkpoint(), async () => {
    await Promise.all(region.servers.map((server) => region.launch(server)));
    await expectWrites(scene);
  });
  await witness.expectUndisturbed();
}

async function clone({ region, startWitness }: Scene, original: Member): Promise<void> {
  const witness = await startWitness();
  await region.withClone(original, async (copy) => {
    await eventually(async () => {
      if (!witness.isDoubled && !(await isUnhealthy(copy, '-new-machine')))
        throw new Error(`the copy of ${original.name} is not held back`);
    });
    await pause(WATCH_MS);
    await witness.expectUndisturbed();
    // The original still works, and it alone gets new tasks.
    const later = await startWitness();
    await eventually(async () => original.agent?.json('/v1/agent/health'));
    await later.expectUndisturbed();
    const twice = duplicates(runningTasks(region.directory).filter((task) => !isShort(task)));
    if (twice.length > 0) throw new Error(`${twice.join(', ')} run twice`);
  });
}

async function rollBackClient(scene: Scene): Promise<void> {
  const { worker, startWitness } = scene;
  const earlier = await startWitness();
  const image = copyDisk(worker.dataDirectory);
  const later = await startWitness();
  await reboot(scene, worker, () => replaceDisk(worker.dataDirectory, image));
  await earlier.expectRestart();
  await later.expectRestart({ isChangeLost: true });
}

/** Hits a follower, because only a leader that stays remembers how much the member had. */
async function rollBackMember(scene: Scene): Promise<void> {
  const { region, random, leader, startWitness } = scene;
  const server = pick(
    region.servers.filter((each) => each !== leader),
    random,
  );
  const image = copyDisk(server.dataDirectory);
  const witness = await startWitness();
  await reboot(scene, server, () => replaceDisk(server.dataDirectory, image));
  await eventually(() => region.storage.expectWhole(region));
  await witness.expectUndisturbed();
}

/** One worker is away until the new history is longer than the lost one, so that no index shows the fork. */
async function rollBackRegion(scene: Scene): Promise<void> {
  const { region, api, server, worker, writer, short, watch, startWitness } = scene;
  const others = region.workers.filter((each) => each !== worker);
  const firstJob = await short.checkpoint(api);
  const [writes, lastJob] = [writer.checkpoint(), short.submitted];
  const image = copyDisk(server.dataDirectory);
  const witness = await startWitness();
  // Every worker sees a part of the history that will be lost.
  await Promise.all(others.map((other) => startWitness(other)));
  await region.kill(worker);
  const write = async (): Promise<number> =>
    ((await api.put('/v1/var/filler', { Items: { at: `${performance.now()}` } })) as { ModifyIndex: number })
      .ModifyIndex;
  const lostIndex = await write();
  await writer.rewind(writes, () => reboot(scene, server, () => replaceDisk(server.dataDirectory, image)));
  watch.forgetTerms();
  await short.restored(firstJob, lastJob);
  await Promise.all(others.map((other) => release(scene, other)));
  for (let index = 0; index <= lostIndex; ) index = await write();
  await startWitness(others[0]);
  await region.launch(worker);
  await eventually(async () => witness.hasData && expectWaiting(worker));
  await pause(WATCH_MS);
  await witness.expectUndisturbed();
  await release(scene, worker);
  await eventually(() => witness.expectProcesses(0));
  await pause(WATCH_MS);
  witness.expectData();
  // The kept directories would fill the small disks.
  for (const { ID } of await api.nodes()) await api.put(`/v1/client/gc?node_id=${ID}`);
}

/** Damages the record of an allocation, first under its running task, and then during a reboot. */
async function damageRecord(scene: Scene): Promise<void> {
  const { region, random, worker, startWitness } = scene;
  const witness = await startWitness();
  const record = join(worker.dataDirectory, 'client/allocs', `${witness.allocId}.json`);
  await region.kill(worker);
  damage(record, random);
  await region.launch(worker);
  await eventually(() => void JSON.parse(readFileSync(record, 'utf8')));
  await pause(WATCH_MS);
  await witness.expectUndisturbed();
  await reboot(scene, worker, () => damage(record, random));
  await witness.expectRestart();
}

async function damageDatabase({ region, random, server, startWitness }: Scene): Promise<void> {
  const { database } = region.storage;
  if (database === undefined) return;
  const witness = await startWitness();
  await region.cutPower([server]);
  const names = readdirSync(server.dataDirectory, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => database.test(name)).map((name) => join(server.dataDirectory, name));
  const [file] = files;
  if (file === undefined) throw new Error(`${server.name} has no database`);
  if (region.servers.length > 1) for (const each of files) damage(each, random);
  else {
    // Nobody else has the state, so the server must refuse to start until the operator puts a copy back.
    const image = copyDisk(server.dataDirectory);
    truncateSync(file, pick([0, 16_384], random));
    const refusal = await region.launch(server).then(() => 'it has started', errorMessage);
    await region.cutPower([server]);
    replaceDisk(server.dataDirectory, image);
    if (!refusal.includes(file)) throw new Error(`${server.name} does not refuse its database: ${refusal}`);
  }
  await region.launch(server);
  await eventually(() => region.storage.expectWhole(region));
  await witness.expectUndisturbed();
}

async function shiftClocks({ region, leader, worker, startWitness }: Scene): Promise<void> {
  const witness = await startWitness();
  await jumpClocks(region, [leader, worker]);
  await witness.expectUndisturbed();
}

async function reboot({ region, short }: Scene, member: Member, whileOff?: () => void): Promise<void> {
  await region.cutPower([member]);
  short.allowRestarts(member.dataDirectory);
  whileOff?.();
  await region.launch(member);
}

/** Empties a file, cuts it short, or overwrites all but its beginning. */
function damage(file: string, random: SeededRandom): void {
  const bytes = readFileSync(file);
  const kept = Math.min(bytes.length >> 1, 8_192);
  writeFileSync(file, pick([Buffer.alloc(0), bytes.subarray(0, kept), bytes.fill(0xa5, kept)], random));
}

async function release({ region, api }: Scene, worker: Member): Promise<void> {
  await eventually(() => expectWaiting(worker));
  const id = (await api.nodes()).find(({ Name }) => Name === worker.name)?.ID ?? '';
  await eventually(async () => {
    const { text } = await finished(steppe('node', 'accept-region', `-address=${region.urls[0]}`, id));
    if (await isWaiting(worker)) throw new Error(`${worker.name} is not released: ${text}`);
  });
}

async function expectWaiting(worker: Member): Promise<void> {
  if (!(await isWaiting(worker))) throw new Error(`${worker.name} does not wait for the operator`);
}

async function expectWrites({ region, writer }: Pick<Scene, 'region' | 'writer'>): Promise<void> {
  const lost = (await Promise.all(region.urls.map((url) => writer.lost(url)))).flat();
  if (lost.length > 0) throw new Error(`acknowledged writes are lost: ${lost.join(', ')}`);
}

async function isUnhealthy(agent: BuiltAgent | undefined, remedy: string): Promise<boolean> {
  const { status, text } = await get(`${agent?.url}/v1/agent/health`);
  return status !== 200 && text.includes(remedy);
}

const pick = <T>(items: readonly T[], random: SeededRandom): T => items[Math.floor(random.next() * items.length)] as T;
