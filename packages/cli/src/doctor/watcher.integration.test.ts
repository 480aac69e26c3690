import { expect, test } from '@jest/globals';
import { connectionOptions } from '@steppe/api/node/internal';
import { updateBackupRecord } from '@steppe/apps/internal';
import { POLL_MS, Watcher, type Notification } from '@steppe/operations/alerts/internal';
import { skippedChecks } from '@steppe/operations/diagnosis/internal';
import { SimClock } from '@steppe/testing';
import type { SeenRequest } from '../testing/scripted-agent.js';
import { broken, CRON, denied, Shop } from '../testing/shop.js';

const CANARY = 'canary-7f3a';
const DOCTOR = `
  agent { policy = "read" }
  node { policy = "read" }
  operator { policy = "read" }
  plugin { policy = "read" }
  namespace "*" { capabilities = ["list-jobs", "read-job"] }`;

class Watch {
  readonly notifications: Notification[] = [];
  readonly requests: SeenRequest[] = [];
  readonly #clock = new SimClock();
  #watcher!: Watcher;
  #token = '';
  #nowMs = 0;
  stored: string | undefined;
  isDown = false;
  pings = 0;

  static async start(shop: Shop): Promise<Watch> {
    const watch = new Watch(shop);
    await shop.useToken(DOCTOR);
    watch.#token = shop.environment['NOMAD_TOKEN'] ?? '';
    shop.environment['NOMAD_TOKEN'] = shop.server.token;
    shop.node.exitMessage = CANARY;
    // A simulated node has no agent, so the server answers for it.
    const diagnostics = { Time: new Date().toJSON(), Disks: watch.disks };
    shop.intercept['GET /v1/agent/self'] = ({ query: { node_id } }) =>
      node_id === undefined ? undefined : { body: { stats: { client: { node_id } } } };
    shop.intercept['GET /v1/agent/diagnostics'] = ({ query }) =>
      'node_id' in query ? { body: diagnostics } : undefined;
    shop.intercept['*'] = (request) => void watch.requests.push(request);
    watch.restart();
    expect(await watch.poll(1)).toEqual([]);
    return watch;
  }

  readonly disks: object[] = [];

  constructor(readonly shop: Shop) {}

  restart(): void {
    this.#watcher = new Watcher({
      connection: connectionOptions({ address: this.shop.address, token: this.#token }, {}),
      store: { load: async () => this.stored, save: async (text) => void (this.stored = text) },
      send: async (notification) => {
        if (this.isDown) throw new Error('down');
        this.notifications.push(notification);
      },
      ping: async () => void (this.pings += 1),
      warn: () => undefined,
      signal: new AbortController().signal,
      clock: Object.assign(this.#clock, { monotonic: () => this.#nowMs, now: Date.now }),
      skip: skippedChecks([
        'security,agents.versions,servers.storage,servers.backups,agents.clock,agents.limits,agents.health',
      ]),
    });
  }

  /** Polls for 100 seconds by default, and returns one line for each notification. */
  async poll(times = 5): Promise<readonly string[]> {
    const from = this.notifications.length;
    for (let n = 0; n < times; n += 1) {
      this.#nowMs += POLL_MS;
      await this.#watcher.poll();
    }
    expect(JSON.stringify([this.notifications, this.stored])).not.toContain(CANARY);
    return this.notifications
      .slice(from)
      .map(({ began, ended }) =>
        [
          ...began.map(({ subject, cause }) => `${subject}: ${cause}`),
          ...ended.map(({ subject }) => `ended ${subject}`),
        ].join(' | '),
      );
  }
}

test('a failed cron run is reported once, also between two polls, after a restart and to a receiver that was down', async () => {
  const shop = await Shop.deployed(CRON);
  const watch = await Watch.start(shop);
  const launch = async (fate: 'failed' | 'complete'): Promise<string> => {
    shop.node.batch = fate;
    return shop.launch();
  };
  await launch('failed');
  await launch('complete');
  const reported = [
    expect.stringMatching(/^job shop\/cron-sums in default: Last run: Task "app"[^|]*: Exit Code: \d+$/),
  ];
  expect(await watch.poll()).toEqual(reported);
  expect(await watch.poll(1)).toEqual(['ended job shop/cron-sums in default']);

  await launch('failed');
  watch.isDown = true;
  expect(await watch.poll()).toEqual([]);
  watch.isDown = false;
  expect(await watch.poll(1)).toEqual(reported);
  watch.restart();
  for (const id of shop.jobIds().filter((each) => each.startsWith('shop/cron-sums/'))) await shop.purge(id);
  expect(await watch.poll()).toEqual([]);
  await launch('complete');
  expect(await watch.poll()).toEqual(['ended job shop/cron-sums in default']);
});

test('a slow deployment is not reported, and a reverted one once, until a release succeeds', async () => {
  const shop = await Shop.deployed();
  const watch = await Watch.start(shop);
  shop.node.rollout = 'starting';
  await shop.write({ 'server.js': '1' }).succeed('deploy -detach');
  expect(await watch.poll()).toEqual([]);
  shop.node.rollout = 'failing';
  await shop.write({ 'server.js': '2' }).succeed('deploy -detach');
  expect(await watch.poll()).toEqual([expect.stringMatching(/^job shop in default: [^|]*was reverted[^|]*$/)]);
  await shop.api.put('/v1/system/gc', {});
  await shop.server.settle();
  expect(await watch.poll()).toEqual([]);
  shop.node.rollout = 'healthy';
  await shop.write({ 'server.js': '3' }).succeed('deploy');
  expect(await watch.poll()).toEqual(['ended job shop in default']);
});

test('a failed pre-deploy step is one finding', async () => {
  const shop = await Shop.deployed({ release: 'migrate' });
  const watch = await Watch.start(shop);
  shop.node.batch = 'failed';
  await shop.write({ 'server.js': '1' }).run('deploy');
  expect(await watch.poll()).toEqual([expect.stringMatching(/^job shop\/\S+ in default: [^|]*$/)]);
});

test('a lost node is one notification with the app that lacks its volume, and its full disk does not end meanwhile', async () => {
  const shop = await Shop.deployed({ volumes: { data: '/data' } });
  const watch = await Watch.start(shop);
  watch.disks.push({ Path: '/data', SizeBytes: 1e9, AvailableBytes: 5e7 });
  expect(await watch.poll()).toEqual([expect.stringMatching(/^node .*file system of \/data/)]);
  await shop.node.setStatus('down');
  await shop.server.settle();
  expect(await watch.poll()).toEqual([
    expect.stringMatching(/^node .*It is down.* \| job shop in default: .*its data[^|]*$/),
  ]);
  watch.disks.length = 0;
  await shop.node.register();
  await shop.server.settle();
  expect(await watch.poll()).toEqual([expect.stringMatching(/^(ended [^|]*\|? ?){3}$/)]);
});

test('a missed backup is reported until the next one is good', async () => {
  const shop = await Shop.deployed();
  const watch = await Watch.start(shop);
  await updateBackupRecord(shop.api, 'shop', { dueMs: Date.now() - 3_600_000 });
  expect(await watch.poll()).toEqual([expect.stringMatching(/^[^|]* is missing$/)]);
  await updateBackupRecord(shop.api, 'shop', { dueMs: Date.now() + 3_600_000 });
  expect(await watch.poll()).toEqual([expect.stringMatching(/^ended [^|]*$/)]);
});

test('the remedy for a failed cron run launches another', async () => {
  const shop = await Shop.deployed(CRON);
  shop.node.batch = 'failed';
  await shop.launch();
  expect((await shop.run('doctor')).out).toContain('`steppe job periodic force -namespace=default shop/cron-sums`');
});

test('a paused cron task is reported, which only the health of its app finds', async () => {
  const shop = await Shop.deployed(CRON);
  const watch = await Watch.start(shop);
  await shop.succeed('job stop -yes -detach shop/cron-sums');
  expect(await watch.poll()).toEqual([expect.stringMatching(/^job shop\/cron-sums in default: [^|]*is paused[^|]*$/)]);
});

test.each([
  ['-webhook=http://127.0.0.1:1', '-webhook needs -watch'],
  ['-watch -json', '-json cannot be combined with -watch'],
  ['-watch', 'set HOME or XDG_DATA_HOME'],
])('doctor %s is refused', async (flags, error) => {
  const shop = await Shop.create();
  expect(await shop.run(`doctor ${flags}`)).toMatchObject({ code: 3, error: expect.stringContaining(error) });
});

test('a drain and the restart of its machine are not reported', async () => {
  const shop = await Shop.deployed({ volumes: { data: '/data' } });
  const watch = await Watch.start(shop);
  await shop.succeed(`node drain -enable -yes -force -detach ${shop.node.id}`);
  expect(await watch.poll()).toEqual([]);
  await shop.node.setStatus('down');
  await shop.server.settle();
  expect(await watch.poll()).toEqual([]);
});

test.each([
  ['GET /v1/agent/health', broken],
  ['GET /v1/jobs/health', denied],
])('if %s fails for long, that is reported, no ping is sent, and nothing ends', async (route, reply) => {
  const shop = await Shop.deployed(CRON);
  const watch = await Watch.start(shop);
  shop.node.batch = 'failed';
  await shop.launch();
  expect(await watch.poll()).toHaveLength(1);
  expect(watch.pings).toBe(2);
  shop.intercept[route] = reply;
  expect(await watch.poll()).toEqual([]);
  expect(await watch.poll(6)).toEqual([expect.stringMatching(/^the region: Its watcher[^|]*$/)]);
  expect(watch.pings).toBe(2);
  Reflect.deleteProperty(shop.intercept, route);
  expect(await watch.poll()).toEqual(['ended the region']);
});

test('nothing that the watcher reads grows with the size of a job', async () => {
  const shop = await Shop.deployed();
  const long = (count: number): string[] => Array.from({ length: count }, (_, n) => `${n}`.padEnd(200, 'x'));
  const [task] = shop.job().TaskGroups?.[0]?.Tasks ?? [];
  const Tasks = [{ Name: 'app', Driver: 'node', Config: task?.Config ?? {} }];
  const Meta = { steppe_deploy: 'true', steppe_backup: 'x'.repeat(100_000), note: 'x'.repeat(100_000) };
  const TaskGroups = long(100).map((Name) => ({ Name, Count: 0, Tasks }));
  for (const ID of ['huge', 'huge/backup'])
    await shop.api.put('/v1/jobs', {}, { Job: { ID, Meta, Datacenters: long(100), TaskGroups } });
  await shop.api.put('/v1/steppe/app/{name}', { name: 'unborn' }, { InitialValues: { key: 'x'.repeat(50_000) } });
  const watch = await Watch.start(shop);
  const requests = watch.requests.filter(({ path }) => /^\/v1\/(?:jobs?|steppe)\b/.test(path));
  expect(requests.map(({ path }) => path)).toEqual(expect.arrayContaining(['/v1/jobs', '/v1/steppe/apps']));
  for (const { path, query } of requests) {
    const reply = await fetch(`${shop.address}${path}?${new URLSearchParams(query).toString()}`, {
      headers: { 'X-Nomad-Token': shop.server.token },
    });
    expect([path, (await reply.text()).length < 5_000]).toEqual([path, true]);
  }
});

test('a crash is told once, and the app shows it with its cause until it is destroyed', async () => {
  const shop = await Shop.deployed();
  const watch = await Watch.start(shop);
  await shop.node.crash();
  // A restart replaces the allocation, and garbage collection removes it.
  await shop.succeed('app restart');
  await shop.api.put('/v1/system/gc', {});
  expect(await watch.poll()).toEqual([
    expect.stringMatching(/^job shop in default: It has crashed at [^|]*Exit Code: 1$/),
  ]);
  await shop.node.crash();
  await shop.succeed('app restart');
  watch.restart();
  expect(await watch.poll()).toEqual([]);
  const { out } = await shop.succeed('app status');
  expect([out.match(/^Health += (.*)/m)?.[1], out.match(new RegExp(`web .* ${CANARY}$`, 'gm'))?.length]).toEqual([
    'healthy',
    2,
  ]);
  expect((await shop.run('doctor')).out).toContain('It has crashed 2 times since');
  await shop.purge('shop');
  await shop.succeed('deploy');
  expect((await shop.succeed('app status')).out).not.toContain('Crashed');
});

test('the reason from a server that reports no cause is left out of a notification, but the doctor shows it', async () => {
  const shop = await Shop.deployed();
  const watch = await Watch.start(shop);
  const job = { Namespace: 'default', ID: 'shop', ParentID: '', Status: 'failing', Reason: `No token ${CANARY}` };
  shop.intercept['GET /v1/jobs/health'] = () => ({ body: [job] });
  expect(await watch.poll()).toEqual(['job shop in default: It is failing']);
  expect((await shop.run('doctor')).out).toContain(job.Reason);
});

test.each([
  ['app', 'Its backup has failed'],
  [undefined, 'The last backup has failed'],
])('a failed backup of the kind %s is reported without its recorded text', async (failureKind, cause) => {
  const shop = await Shop.deployed();
  const watch = await Watch.start(shop);
  await updateBackupRecord(shop.api, 'shop', { dueMs: Date.now() + 3_600_000, failure: CANARY, failureKind });
  expect(await watch.poll()).toEqual([`app shop in default: ${cause}`]);
});

test('the state of Steppe 0.6.0 repeats no alert that still fires, and resolves the others', async () => {
  const shop = await Shop.deployed(CRON);
  const watch = await Watch.start(shop);
  shop.node.batch = 'failed';
  await shop.launch();
  const cronAlert = '["swkQ41pSMc","wOH9EW60f2","jobs.failing","job shop/cron-sums in default",2,0]';
  const outageAlert = '["uZGkmxsKos","xpfSmBv0Fl","region.connection","the region",2,0]';
  watch.stored = `{"version":1,"entries":[${cronAlert},${outageAlert}]}`;
  watch.restart();
  expect(await watch.poll()).toEqual(['ended the region']);
  expect(watch.stored).toContain(cronAlert);
});
