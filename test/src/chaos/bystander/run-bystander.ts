// One team's app gets constant requests through Traefik, while another team does what its token allows, and mishaps befall it.
import { eventually, SeededRandom } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import assert from 'node:assert/strict';
import { ADDRESSES } from '../../docs/page-reader.js';
import { ACME_FLAGS, IngressCluster, ROOTS } from '../../ingress/ingress-cluster.js';
import { seconds } from '../run-chaos.js';
import { sufferFaults } from './faults.js';
import { Lookout } from './lookout.js';
import { MISHAPS, WatchedApp, type MishapName } from './mishaps.js';
import { ACTS, DOMAIN, drawActs, HUGE_FILE, thiefJob, type ActName } from './rival-acts.js';
import { taggedJob, Team } from './team.js';

export interface BystanderSettings {
  /** Each is one round on the same region, after which the other team's jobs are purged. */
  readonly seeds: readonly number[];
  /** Default: each seed draws its own. */
  readonly acts?: readonly ActName[];
  /** They follow the acts of each round, in seeded order. Default: all. */
  readonly mishaps?: readonly MishapName[];
  /** Whether the run ends with the faults that need a person. */
  readonly hasFaults?: boolean;
}

const ACTS_PER_SEED = 8;
const INGRESS_NODE = ADDRESSES['client-1'];
const INGRESS_JOB = '-namespace=steppe-ingress steppe-ingress';
const APP = { namespace: 'shop', count: 2 };

/** @param tell - receives a line after each step @returns the harm to the bystander. The run ends with the first round that has some */
export async function runBystander(
  settings: BystanderSettings,
  tell: (line: string) => void,
): Promise<readonly string[]> {
  const run = new BystanderRun(tell);
  try {
    const { seeds, acts, mishaps = Object.keys(MISHAPS) as MishapName[], hasFaults = false } = settings;
    await run.start(seeds.length);
    if (mishaps.length > 0 || hasFaults) {
      // So the watcher runs on a node that no mishap befalls.
      await run.lookout.start();
      await run.cluster.joinClient('client-2');
    }
    for (const seed of seeds) {
      if (run.harms.length === 0 && acts?.length !== 0) await run.playRound(seed, acts);
      await run.playMishaps(seed, mishaps);
    }
    if (mishaps.length > 0) await run.requireSilence(mishaps);
    if (run.harms.length === 0 && acts?.length !== 0) await run.restartProxy();
    if (hasFaults) await run.playFaults();
    return run.harms;
  } finally {
    await run.cluster.hosts.remove();
  }
}

class BystanderRun {
  readonly cluster = new IngressCluster();
  readonly lookout = new Lookout(this.cluster);
  readonly harms: string[] = [];
  readonly #shop = new Team('shop', this.cluster);
  readonly #rival = new Team('rival', this.cluster);
  readonly #tell: (line: string) => void;
  #marks = 0;

  constructor(tell: (line: string) => void) {
    this.#tell = tell;
  }

  async start(rounds: number): Promise<void> {
    const { cluster } = this;
    await cluster.start();
    await Promise.all([
      cluster.joinClient('client-1'),
      cluster.startPebble(),
      this.#shop.create(),
      this.#rival.create(),
    ]);
    await cluster.reader.on('client-1', `truncate -s 4G ${HUGE_FILE}`);
    await cluster.point(INGRESS_NODE, 'shop');
    // Each round orders a certificate.
    const orders = rounds > 10 ? `-max-orders=${2 * rounds}` : '';
    await cluster.steppe(`ingress enable -detach -namespace=rival -node=client-1 ${ACME_FLAGS}`);
    await cluster.steppe(`ingress enable -detach -namespace=shop ${orders}`);
    await this.#deploy('first', []);
    await cluster.untilVisit('shop', 'first');
  }

  async playRound(seed: number, chosen?: readonly ActName[]): Promise<void> {
    const { cluster } = this;
    const random = new SeededRandom(seed);
    const version = `version-${seed}`;
    const before = await cluster.visit('shop');
    const outcomes = await cluster.during('shop', async () => {
      for (const [n, name] of (chosen ?? drawActs(random, ACTS_PER_SEED)).entries())
        await this.#step(`seed ${seed}: ${name}`, async () => {
          const what = await ACTS[name]({
            rival: this.#rival,
            bystander: this.#shop,
            random,
            id: `${name}-${seed}-${n}`,
          });
          return `${what}; the next change was routed after ${seconds(await this.#changeRoute())}`;
        });
      await this.#step(`seed ${seed}: deploy with a new domain`, async () => {
        await cluster.point(INGRESS_NODE, `new-${seed}`);
        await this.#deploy(version, [`new-${seed}.example.com`]);
        await cluster.untilVisit(`new-${seed}`, version);
      });
      await this.#step(`seed ${seed}: restart`, () =>
        cluster.run(`env ${this.#shop.steppe} app restart -namespace=shop -name=shop`).then(() => undefined),
      );
      await this.#step(`seed ${seed}: purge`, () => this.#rival.purgeJobs());
    });
    for (const outcome of outcomes as readonly string[])
      if (outcome !== before && outcome !== version) this.harms.push(`seed ${seed}: a visitor got ${outcome}`);
    const tasks = await this.#readTasks();
    for (const [name, { Restarts }] of Object.entries(tasks))
      if (Restarts > 0) this.harms.push(`seed ${seed}: the task ${name} of the ingress has restarted`);
  }

  async playMishaps(seed: number, names: readonly MishapName[]): Promise<void> {
    const { cluster } = this;
    const random = new SeededRandom(seed);
    const app = new WatchedApp(cluster);
    const drawn = names.map((name) => ({ name, place: random.next() })).toSorted((a, b) => a.place - b.place);
    // Starvation must outlast the time for which the app may block.
    if (drawn.length > 0)
      await this.#step(`seed ${seed}: deploy`, () =>
        this.#deploy('alone', [], { heartbeat: '5s' }).then(() => undefined),
      );
    for (const { name } of drawn)
      await this.#step(`seed ${seed}: ${name}`, () =>
        app.suffer(name, (work) => cluster.countAnswers(`https://${DOMAIN}`, work, { ca: ROOTS })),
      );
  }

  /** The other team's jobs may be told, and the app if its instances were unwell, which can last long enough. */
  async requireSilence(mishaps: readonly MishapName[]): Promise<void> {
    const wasUnwell = mishaps.some((name) => name !== 'drain' && name !== 'reboot');
    const isExcused = (line: string): boolean =>
      line.includes('rival') || (wasUnwell && line.endsWith(' shop in shop'));
    await this.#step('notifications', async () => {
      assert.ok((await this.lookout.settle()).every(isExcused), `the team was told:\n${this.lookout.text}`);
    });
  }

  playFaults(): Promise<void> {
    const scene = { cluster: this.cluster, team: this.#shop, rival: this.#rival };
    return this.#step('faults that need a person', () => sufferFaults(scene, this.lookout));
  }

  /** Requests fail meanwhile, so this comes after the rounds. */
  async restartProxy(): Promise<void> {
    const { cluster } = this;
    const readLog = (): Promise<string> => cluster.steppe('job logs -namespace=rival thief');
    await this.#step('restart of the proxy, beside a task that waits for its ports', async () => {
      const version = await cluster.visit('shop');
      assert.ok(await this.#rival.submit(thiefJob()));
      await eventually(async () => assert.match(await readLog(), /trying/));
      await cluster.reader.on('client-1', `pkill -KILL -f '^[^ ]*traefik .*entryPoints.websecure'`);
      await eventually(async () => {
        if (!(await readLog()).includes('has ')) assert.equal(await cluster.visit('shop'), version);
      });
      assert.doesNotMatch(await readLog(), /has \d+/);
    });
  }

  async #step(name: string, work: () => Promise<string | void>): Promise<void> {
    if (this.harms.length > 0) return;
    const begunAt = performance.now();
    try {
      const detail = await work();
      this.#tell(`${name} (${seconds(performance.now() - begunAt)})${detail === undefined ? '' : `: ${detail}`}`);
    } catch (error) {
      this.harms.push(`${name}: ${errorMessage(error)}`);
    }
  }

  #deploy(version: string, domains: readonly string[], settings: object = {}): Promise<string> {
    return this.cluster.deploy(
      'shop',
      version,
      { ...APP, ...settings, domain: [DOMAIN, ...domains] },
      `${this.#shop.steppe} deploy`,
    );
  }

  /** Also shows that Traefik has read what the other team did before. @returns the time until it is routed, in milliseconds */
  async #changeRoute(): Promise<number> {
    const { cluster } = this;
    const mark = `/mark-${(this.#marks += 1)}`;
    const tags = [`http.routers.mark.rule=Host(\`${DOMAIN}\`) && Path(\`${mark}\`)`];
    const begunAt = performance.now();
    assert.ok(await this.#shop.submit(taggedJob({ id: 'mark', tags })), 'a job of the bystander was refused');
    await cluster.untilVisit(`shop${mark}`, / 502$/);
    const routedMs = performance.now() - begunAt;
    // A client that connects to an address sends no name in its handshake.
    const withoutName = `env curl -sSk -m 100 -H 'Host: ${DOMAIN}' https://${INGRESS_NODE}`;
    assert.equal(await cluster.run(withoutName), await cluster.visit('shop'));
    return routedMs;
  }

  async #readTasks(): Promise<Readonly<Record<string, { readonly Restarts: number }>>> {
    const all = JSON.parse(await this.cluster.steppe(`job allocs -json ${INGRESS_JOB}`)) as readonly {
      readonly TaskStates: Readonly<Record<string, { readonly Restarts: number }>>;
    }[];
    if (all.length > 1) this.harms.push(`the ingress has had ${all.length} allocations`);
    return all[0]?.TaskStates ?? {};
  }
}
