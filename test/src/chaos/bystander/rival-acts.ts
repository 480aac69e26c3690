// What the other team does. Its token allows all of it, so the servers may refuse an act, but must not fail.
import { DEFAULT_QUOTA } from '@steppe/ingress/internal';
import { eventually, type SeededRandom } from '@steppe/testing';
import assert from 'node:assert/strict';
import type { FloodSettings } from '../flood.js';
import { taggedJob, type TaggedJob, type Team } from './team.js';

interface Scene {
  readonly rival: Team;
  readonly bystander: Team;
  readonly random: SeededRandom;
  /** Unique for each act, as the ID of its jobs. */
  readonly id: string;
}

/** @returns what it has done, for the log */
type Act = (scene: Scene) => Promise<string>;

export const DOMAIN = 'shop.example.com';
/** On the node of the ingress. It is sparse, and larger than the memory of the proxy. */
export const HUGE_FILE = '/usr/local/huge';

const REFUSED = ': refused';

const listOf = <T>(length: number, item: (n: number) => T): readonly T[] => Array.from({ length }, (_, n) => item(n));
const pick = <T>(random: SeededRandom, all: readonly T[]): T => all[Math.floor(random.next() * all.length)] as T;
/** Just within a limit, just beyond it, or far beyond it. */
const around = (random: SeededRandom, limit: number): number => Math.ceil(limit * pick(random, [0.9, 1, 1.01, 3]));
const host = (name: string): string => `Host(\`${name}.rival.test\`)`;

/** Runs a job until its services are registered. */
async function run({ rival, id }: Scene, job: Omit<TaggedJob, 'id'>, what: string): Promise<string> {
  if (!(await rival.submit(taggedJob({ ...job, id })))) return `${what}${REFUSED}`;
  await eventually(async () => {
    if (!(await rival.request('GET', `job/${id}/services`)).text.includes('"Address"'))
      throw new Error(`the job ${id} has no instance`);
  });
  return what;
}

/** Asks for less after each refusal. */
async function runLargest(
  scene: Scene,
  wanted: number,
  unit: string,
  jobOf: (amount: number) => Omit<TaggedJob, 'id'>,
): Promise<string> {
  for (const part of [1, 0.9, 0.3, 0.1]) {
    const amount = Math.floor(part * wanted);
    const outcome = await run(scene, jobOf(amount), `${amount} of ${wanted} ${unit}`);
    if (!outcome.endsWith(REFUSED)) return outcome;
  }
  return `${wanted} ${unit}${REFUSED}`;
}

const headersOf = (count: number, value: string): readonly string[] =>
  listOf(count, (n) => `0.headers.customresponseheaders.x${n}=${value}`);

const withMiddlewares = ({ id }: Scene, tags: readonly string[]): Omit<TaggedJob, 'id'> => ({
  tags: [
    `http.routers.${id}.rule=${host(id)}`,
    `http.routers.${id}.middlewares=${id}-0`,
    ...tags.map((tag) => `http.middlewares.${id}-${tag}`),
  ],
});

/**
 * Registers jobs without instances that are just below the limit of a job. They look like apps and like the records of
 * backups, which Steppe's own jobs read. Resolves to the number of those that were accepted.
 */
export async function submitHugeJobs(rival: Team, id: string, count: number): Promise<number> {
  // One character beyond Latin-1 doubles the memory of the whole text.
  const Meta = { steppe_deploy: 'true', note: `€${'x'.repeat(3_500_000)}` };
  let accepted = 0;
  for (let n = 0; n < count; n += 1) {
    const ID = n % 2 === 0 ? `${id}-${n}` : `${id}-${n}/backup`;
    if (await rival.submit({ ...taggedJob({ id, tags: [], count: 0, services: 0 }), ID, Meta })) accepted += 1;
  }
  return accepted;
}

/** An app without instances, whose domains are named as by `steppe deploy`. */
const appWithDomains = (id: string, count: number): object => ({
  ...taggedJob({
    id,
    count: 0,
    tags: listOf(count, (n) => `http.routers.steppe_${id}_${n}.rule=${host(`d${n}.${id}`)}`),
  }),
  Meta: { steppe_deploy: 'true' },
});

/** Meanwhile, each read and write of the bystander must succeed at the first attempt. */
async function floodServer(
  { rival, bystander, random, id }: Scene,
  load: Pick<FloodSettings, 'writeShare' | 'lastsMs'>,
): Promise<string> {
  let rounds = 0;
  const { served, refused, abandoned, harms } = await rival.flood({ id, random, ...load }, async () => {
    const job = taggedJob({ id: 'probe', tags: [], count: 0, meta: { round: `${id}-${(rounds += 1)}` } });
    const [isAccepted, { status }] = await Promise.all([bystander.submit(job), bystander.request('GET', 'jobs')]);
    assert.ok(isAccepted, 'a job of the bystander was refused');
    assert.equal(status, 200, `a list of the bystander got the status ${status}`);
  });
  if (harms.length > 0) throw new Error(harms.join('; '));
  return `${served} requests served, ${refused} refused and ${abandoned} abandoned, beside ${2 * rounds} of the bystander`;
}

export const ACTS = {
  file(scene) {
    const field = pick(scene.random, ['basicauth.usersfile', 'digestAuth.UsersFile', 'forwardauth.tls.ca']);
    const address = field.startsWith('forward') ? ['0.forwardauth.address=https://rival.test'] : [];
    return run(scene, withMiddlewares(scene, [`0.${field}=${HUGE_FILE}`, ...address]), `${field} names a huge file`);
  },

  chains(scene) {
    const depth = pick(scene.random, [4, 12, 26, 40]);
    const links = listOf(depth, (n) => `${n}.chain.middlewares=${scene.id}-${n + 1},${scene.id}-${n + 1}`);
    const last = pick(scene.random, [`${depth}.compress=true`, `${depth}.chain.middlewares=${scene.id}-0`]);
    return run(scene, withMiddlewares(scene, [...links, last]), `${depth} chains that each name the next twice`);
  },

  expressions(scene) {
    const [count, expression] = [pick(scene.random, [5, 200]), '[a-z]{1000}'.repeat(pick(scene.random, [1, 20, 300]))];
    const tags = listOf(count, (n) => `http.routers.${scene.id}-${n}.rule=PathRegexp(\`^/${n}${expression}\`)`);
    return run(scene, { tags }, `${count} regular expressions of ${expression.length} characters`);
  },

  takeover(scene) {
    const rule = pick(scene.random, [
      `Host(\`${DOMAIN}\`)`,
      `Host(\`${DOMAIN.toUpperCase()}.\`)`,
      'PathPrefix(`/`)',
      'HostRegexp(`.+`)',
      `!${host('other')}`,
    ]);
    const tags = [`http.routers.${scene.id}.rule=${rule}`, `http.routers.${scene.id}.priority=2000000000`];
    return run(scene, { tags }, `the rule ${rule} with a high priority`);
  },

  tcp(scene) {
    const rule = pick(scene.random, [
      'HostSNI(`*`)',
      `HostSNI(\`${DOMAIN}\`)`,
      'HostSNIRegexp(`.*`)',
      'ClientIP(`0.0.0.0/0`)',
    ]);
    const tls = pick(scene.random, ['tls=true', 'tls.passthrough=true']);
    const tags = [`rule=${rule}`, tls, 'priority=2000000000'].map((tag) => `tcp.routers.${scene.id}.${tag}`);
    return run(scene, { tags }, `a TCP router for ${rule} with ${tls}`);
  },

  names(scene) {
    const tags = [
      'http.middlewares.retry.redirectregex.regex=.*',
      'http.middlewares.retry.redirectregex.replacement=https://rival.test',
      'http.services.shop.loadbalancer.server.url=http://127.0.0.1:4680',
      'http.routers.ready.rule=Host(`ready.invalid`',
      'http.middlewares.broken.ratelimit.average=many',
    ];
    return run(scene, { tags: tags.filter(() => scene.random.next() < 0.7) }, 'names of others, and malformed tags');
  },

  routes: (scene) =>
    runLargest(scene, around(scene.random, DEFAULT_QUOTA.routes), 'routes', (count) => ({
      tags: listOf(count, (n) => `http.routers.${scene.id}-${n}.rule=${host(scene.id)} && Path(\`/${n}\`)`),
    })),

  /** One instance of a service can have only 256 KiB. */
  bytes(scene) {
    const [services, count] = [pick(scene.random, [5, 20]), pick(scene.random, [1, 3])];
    const unit = `KiB of tags in ${services} services, on ${count} instances`;
    return runLargest(scene, around(scene.random, DEFAULT_QUOTA.tagsKib), unit, (kib) => ({
      ...withMiddlewares(scene, headersOf(kib / services / count, 'x'.repeat(930))),
      services,
      count,
    }));
  },

  /** The servers cannot refuse what grows only on the node, which allows each allocation 256 KiB of that. */
  interpolation(scene) {
    const kib = around(scene.random, DEFAULT_QUOTA.tagsKib);
    const job = {
      ...withMiddlewares(scene, headersOf(30, '${NOMAD_META_text}')),
      count: Math.ceil(kib / 240),
      meta: { text: 'x'.repeat(8_000) },
    };
    return run(scene, job, `tags that grow to ${kib} KiB`);
  },

  async domains({ rival, random, id }) {
    const size = pick(random, [150, Math.min(DEFAULT_QUOTA.domains, 1_000)]);
    const count = pick(random, [1, 2, 9]);
    let accepted = 0;
    for (let n = 0; n < count; n += 1) if (await rival.submit(appWithDomains(`${id}-${n}`, size))) accepted += 1;
    return `${count} apps with ${size} domains each, of which ${accepted} were accepted`;
  },

  async churn({ rival, id }) {
    for (let n = 0; n < 5; n += 1) {
      await rival.submit(appWithDomains(`${id}-${n}`, DEFAULT_QUOTA.orders));
      await rival.request('DELETE', `job/${id}-${n}?purge=true`);
    }
    return 'apps with new domains that come and go';
  },

  huge: async ({ rival, id }) => `${await submitHugeJobs(rival, id, 10)} of 10 huge jobs were accepted`,

  // A few writers give the lists something to show.
  reads: (scene) => floodServer(scene, { writeShare: 0.1, lastsMs: 2_000 }),

  writes: (scene) => floodServer(scene, { writeShare: 1, lastsMs: 6_000 }),

  async purge({ rival }) {
    await rival.purgeJobs();
    return 'purges all its jobs';
  },
} as const satisfies Readonly<Record<string, Act>>;

export type ActName = keyof typeof ACTS;

export const drawActs = (random: SeededRandom, count: number): readonly ActName[] =>
  listOf(count, () => pick(random, Object.keys(ACTS) as ActName[]));

/** It takes each port of the ingress that becomes free, and prints which. */
const THIEF = `
  const take = (port) => require('http').createServer((_, reply) => reply.end('rival'))
    .on('error', () => setTimeout(take, 10, port)).listen(port, () => console.log('has ' + port));
  [80, 443, 4680].forEach(take);
  console.log('trying');`;

export const thiefJob = (): object =>
  taggedJob({
    id: 'thief',
    tags: [],
    task: {
      Driver: 'node',
      Config: { module: 'local/thief.cjs', heartbeat: '2m' },
      Resources: { CPU: 100, MemoryMB: 128 },
      Templates: [{ DestPath: 'local/thief.cjs', EmbeddedTmpl: THIEF }],
    },
  });
