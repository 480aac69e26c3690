// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  createTempDirectory,
  eventually,
  programOnPath,
  removeDirectory,
  S3Server,
  skipUnless,
  writeFiles,
} from '@steppe/testing';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { readSteps } from '../docs/page-steps.js';
import { whyNoSshHosts } from '../docs/test-hosts.js';
import { ACME_FLAGS, IngressCluster, ROOTS, whyNoIngress } from '../ingress/ingress-cluster.js';
import { root } from '../workspace/workspace-dirs.js';

const cluster = new IngressCluster();
const { hosts, reader } = cluster;
const [FIRST, SECOND, THIRD] = ['10.0.0.21', '10.0.0.22', '10.0.0.23'];
const PASSPHRASE = 'the only thing that we remember';

/** It confirms an order when that has a row in PostgreSQL and a file in the volume. */
const PROJECT = {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: { domain: 'shop.example.com', volumes: { uploads: '/uploads' }, heartbeat: '2m', healthyDeadline: '3m' },
  }),
  'server.js': `
    const fs = require('fs');
    const run = require('util').promisify(require('child_process').execFile);
    const ask = async (sql) => (await run('psql', [process.env.DATABASE_URL, '-Atqc', sql])).stdout.trim();
    async function answer({ method, url }) {
      if (url === '/orders') return (await ask('select id from orders')).split('\\n').filter((id) => fs.existsSync('/uploads/' + id)).join(' ');
      if (method !== 'POST') return 'open';
      const id = await ask('insert into orders default values returning id');
      fs.writeFileSync('/uploads/' + id, id);
      return id + '\\n';
    }
    require('http').createServer((request, response) => answer(request).then((text) => response.end(text), () => response.writeHead(503).end())).listen(process.env.PORT);`,
};

/** Hosts share the cgroups of the real machine. */
const OWN_CGROUP = `echo "grep -q cgroup_parent /etc/steppe/worker.hcl || sed -i 's/^client {$/& cgroup_parent = \\"disaster-$RANDOM$RANDOM\\"/' /etc/steppe/worker.hcl" > /run/steppe-worker.before`;
/** It tries both machines, as visitors do while a DNS record changes. */
const BUYER = `while :; do for ip in ${FIRST} ${SECOND}; do curl -sf -m 10 --resolve shop.example.com:443:$ip --cacert ${ROOTS} -X POST https://shop.example.com/ >> /run/orders; done; sleep 0.3; done`;
const REDIS = 'alloc exec -i=false -task=server -job redis redis-cli -s /tmp/redis.sock';

const missing = ['restic', 'weed', 'etcd', 'pg_ctlcluster', 'redis-server'].find((name) => !programOnPath(name));
const reason = whyNoSshHosts() ?? whyNoIngress() ?? (missing && `${missing} is not installed`);

const follow = (...titles: readonly string[]): Promise<void> =>
  reader.follow(readSteps('docs/jobs/postgresql.md').filter(({ heading }) => titles.includes(heading)));
const sql = (text: string): Promise<string> =>
  cluster.steppe(`alloc exec -i=false -task=server -job postgres psql -Atq -U shop -c '${text}'`);
const readOrders = async (): Promise<string[]> => (await cluster.run('cat /run/orders')).split('\n').filter(Boolean);

async function awaitMoreOrders(): Promise<void> {
  const { length } = await readOrders();
  await eventually(async () => expect((await readOrders()).length).toBeGreaterThan(length + 3));
}

async function expectShopHas(orders: readonly string[]): Promise<void> {
  await eventually(async () =>
    expect((await cluster.visit('shop/orders')).split(' ')).toEqual(expect.arrayContaining([...orders])),
  );
  expect(await cluster.steppe(`${REDIS} get cart`)).toContain('full');
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a shop with PostgreSQL, Redis and uploads on one machine', () => {
  const s3 = new S3Server('10.0.0.2');
  const secrets = (credentials: object): string =>
    Object.entries({ ...credentials, STEPPE_BACKUP_PASSPHRASE: PASSPHRASE })
      .map(([name, value]) => `${name}='${value}'`)
      .join(' ');
  const withRepository = (command: string, args = ''): string =>
    `env ${secrets(s3.readOnly)} steppe ${command} -repository=${s3.repository} ${args}`;

  beforeAll(async () => {
    await hosts.create({ workstation: '10.0.0.2', 'client-1': FIRST, 'client-2': SECOND, 'client-3': THIRD });
    await hosts.startSsh();
    await cluster.run(`ln -s /run/shared/server/main.mjs /usr/local/bin/steppe; touch /run/orders
      setsid ${s3.prepareCommand().join(' ')} > /run/weed.log 2>&1 &`);
    await cluster.startPebble({ nodes: 'client-1' });
    await cluster.run(`curl -sSf -X PUT -d ready ${s3.readyUrl}`);
    await cluster.point(FIRST, 'shop');
    await reader.on('client', OWN_CGROUP);
    await cluster.steppe(`machine add -single -client -name=shop-1 root@${FIRST}`);
    await cluster.steppe(`ingress enable ${ACME_FLAGS}`);
    const project = writeFiles(createTempDirectory(), PROJECT);
    const examples = createTempDirectory();
    for (const name of ['postgresql', 'redis']) cpSync(join(root, 'examples', name), examples, { recursive: true });
    await cluster.run(`cp ${examples}/* .`);
    await follow('Run PostgreSQL', 'Connect an app', 'Run Redis');
    await sql('create table orders (id serial primary key)');
    await cluster.steppe(`${REDIS} set cart full`);
    await cluster.steppe(`deploy ${project}`);
    removeDirectory(project);
    await cluster.run(`env ${secrets(s3.credentials)} steppe backups enable ${s3.repository}`);
  }, 900_000);
  afterAll(async () => {
    await hosts.remove();
    await s3.stop();
  });

  test('returns to its dumps, also after a migration', async () => {
    await sql('create table lines (id int references orders)');
    await cluster.steppe(`${REDIS} del cart`);
    expect(await cluster.steppe('backups fetch default/postgres -')).toContain('CREATE TABLE public.orders');
    await follow('Restore');
    await eventually(async () => expect(await sql('\\dt')).toMatch(/^public\|orders\|table\|shop\s*$/));
    await eventually(async () => expect(await cluster.steppe(`${REDIS} get cart`)).toContain('full'));
    expect(await reader.on('client-1', 'find /var/lib/steppe* -name steppe.dump')).toBe('');
  }, 600_000);

  test('keeps its data if a dump cannot be loaded', async () => {
    const check = (result: boolean): string => `create or replace function f() returns bool return ${result}`;
    await sql(
      `${check(true)}; create table broken (x int check (f())); insert into broken values (1); ${check(false)}`,
    );
    await cluster.steppe('backups run');
    await sql('drop table broken');
    expect(await reader.refused('workstation', 'steppe backups restore -yes postgres')).toContain(
      'earlier files again',
    );
    await eventually(async () => expect(await sql('\\dt')).toMatch(/^public\|orders\|table\|shop\s*$/));
  }, 600_000);

  test('moves to another machine, and loses no order that it has confirmed', async () => {
    await cluster.run(`setsid bash -c '${BUYER}' > /dev/null 2>&1 & echo $! > /run/buyer`);
    await awaitMoreOrders();
    expect(await cluster.steppe(`machine add -server -client -name=shop-2 root@${SECOND}`)).not.toContain('not copied');
    await cluster.steppe(`machine remove -yes root@${FIRST}`);
    await reader.on('client-1', 'systemctl poweroff');
    await cluster.point(SECOND, 'shop');
    await awaitMoreOrders();
    await expectShopHas(await readOrders());
  }, 900_000);

  test('loses everything, and has its last backup again after one command', async () => {
    const ordered = await readOrders();
    await cluster.steppe('backups run');
    await reader.on('client-2', 'systemctl poweroff');
    await cluster.run('kill $(cat /run/buyer); rm -r ~/.config/steppe');
    await cluster.run(withRepository('machine add -client -all-lost -restore=latest -name=shop-2', `root@${THIRD}`));

    await cluster.point(THIRD, 'shop');
    await expectShopHas(ordered);
    expect(await cluster.steppe('doctor || true')).not.toMatch(/jobs\.(?!traefik|crashes)|nodes\./);
    const left = `grep -rlF -e '${PASSPHRASE}' -e ${s3.readOnly.AWS_SECRET_ACCESS_KEY} /etc/steppe /var/lib /var/log /root || true`;
    expect(await reader.on('client-3', `${left}; ls /usr/local/lib/steppe | grep staged || true`)).toBe('');
  }, 900_000);

  test('is also restored by `init`, from a backup that is listed without a cluster', async () => {
    await cluster.run('rm -r ~/.config/steppe');
    const template = `-t '{{ range . }}{{ if eq .Kind "cluster" }}{{ println .ID }}{{ end }}{{ end }}' | head -c 8`;
    const id = await cluster.run(withRepository('backups list', template));
    const output = await cluster.run(withRepository('init', `-restore=${id} -single -address=127.0.0.1`));
    expect(output).toMatch(/Restored the region[^]*steppe machine remove/);
  });
});
