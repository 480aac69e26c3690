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
import { whyNoSshHosts } from '../docs/test-hosts.js';
import { ACME_FLAGS, IngressCluster, ROOTS, whyNoIngress } from '../ingress/ingress-cluster.js';

const cluster = new IngressCluster();
const { hosts, reader } = cluster;
const [OLD, NEW] = ['10.0.0.21', '10.0.0.22'];
const PASSPHRASE = 'the only thing that we remember';

/** Its connection stays open and makes no checkpoints, so the orders are only in the write-ahead log. */
const PROJECT = {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: {
      domain: 'shop.example.com',
      volumes: { data: '/data', files: '/files' },
      backup: 'sqlite3 /data/shop.db "vacuum into \'$STEPPE_BACKUP_DIR/data/shop.db\'"',
      heartbeat: '2m',
      healthyDeadline: '3m',
    },
  }),
  'server.js': `
    const db = require('child_process').spawn('sqlite3', ['/data/shop.db'], { stdio: ['pipe', 'pipe', 'inherit'] });
    const lines = require('readline').createInterface({ input: db.stdout })[Symbol.asyncIterator]();
    const ask = async (sql) => (db.stdin.write(sql + ';\\n'), (await lines.next()).value);
    ask('.timeout 60000\\npragma journal_mode = wal');
    ask('pragma wal_autocheckpoint = 0');
    ask('create table if not exists orders (id integer primary key); select 1');
    require('http').createServer(async ({ method, url }, response) => {
      if (method === 'POST') return response.end(await ask('insert into orders default values returning id') + '\\n');
      response.end(await ask(url === '/check' ? 'pragma integrity_check' : 'select json_group_array(id) from orders'));
    }).listen(process.env.PORT);`,
};

/** Hosts share the cgroups of the real machine. */
const OWN_CGROUP = `echo "grep -q cgroup_parent /etc/steppe/worker.hcl || sed -i 's/^client {$/& cgroup_parent = \\"disaster-$RANDOM$RANDOM\\"/' /etc/steppe/worker.hcl" > /run/steppe-worker.before`;
const BUYER = `while :; do curl -sf -m 10 --cacert ${ROOTS} -X POST https://shop.example.com/ >> /run/orders; sleep 0.1; done`;

const missing = ['restic', 'weed', 'sqlite3'].find((name) => programOnPath(name) === undefined);
const reason = whyNoSshHosts() ?? whyNoIngress() ?? (missing && `${missing} is not installed`);

const readOrders = async (): Promise<number[]> =>
  (await cluster.run('cat /run/orders')).split('\n').filter(Boolean).map(Number);

async function awaitMoreOrders(): Promise<void> {
  const { length } = await readOrders();
  await eventually(async () => expect((await readOrders()).length).toBeGreaterThan(length + 3));
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a shop whose only machine is destroyed', () => {
  const s3 = new S3Server('10.0.0.2');
  const secrets = (credentials: object): string =>
    Object.entries({ ...credentials, STEPPE_BACKUP_PASSPHRASE: PASSPHRASE })
      .map(([name, value]) => `${name}='${value}'`)
      .join(' ');
  const withRepository = (command: string, args = ''): string =>
    `env ${secrets(s3.readOnly)} steppe ${command} -repository=${s3.repository} ${args}`;
  let ordered: readonly number[] = [];

  beforeAll(async () => {
    await hosts.create({ workstation: '10.0.0.2', 'client-1': OLD, 'client-2': NEW });
    await hosts.startSsh();
    await cluster.run(`ln -s /run/shared/server/main.mjs /usr/local/bin/steppe; touch /run/orders
      setsid ${s3.prepareCommand().join(' ')} > /run/weed.log 2>&1 &`);
    await cluster.startPebble();
    await cluster.run(`curl -sSf -X PUT -d ready ${s3.readyUrl}`);
    await cluster.point(OLD, 'shop');
    await reader.on('client', OWN_CGROUP);
    await cluster.steppe(`machine add -single -client -name=shop-1 root@${OLD}`);
    await cluster.steppe(`ingress enable ${ACME_FLAGS}`);
    const project = writeFiles(createTempDirectory(), PROJECT);
    await cluster.steppe(`deploy ${project}`);
    removeDirectory(project);
    await cluster.run(`setsid bash -c '${BUYER}' > /dev/null 2>&1 & echo $! > /run/buyer`);
    await awaitMoreOrders();
    await cluster.run(`env ${secrets(s3.credentials)} steppe backups enable ${s3.repository}`);
    await awaitMoreOrders();
    ordered = await readOrders();
    await cluster.steppe('backups run');
    await awaitMoreOrders();
    await reader.on('client-1', 'systemctl poweroff');
    await cluster.run('kill $(cat /run/buyer)');
  }, 900_000);
  afterAll(async () => {
    await hosts.remove();
    await s3.stop();
  });

  test('has every order from before the last backup on a new one, after the commands that the restore prints', async () => {
    const output = await cluster.run(withRepository('machine add -client -name=shop-1 -restore=latest', `root@${NEW}`));
    const commands = output.match(/(?<=^ {6,})steppe .*/gm) ?? [];
    expect(commands.map((command) => command.replace(/[\da-f-]{36}/, 'ID'))).toEqual([
      'steppe machine remove ID',
      'steppe app stop -namespace=default -name=shop',
      expect.stringMatching(
        /^steppe app volume restore -namespace=default -name=shop -new-volumes -backup=latest (?:data|files)$/,
      ),
      expect.stringMatching(
        /^steppe app volume restore -namespace=default -name=shop -new-volumes -backup=latest (?:data|files)$/,
      ),
      'steppe app start -namespace=default -name=shop',
      'steppe ingress enable -namespace=default -node=shop-1-2',
      'steppe backups enable',
    ]);
    const [remove = '', stop = '', first = '', ...rest] = commands;
    const left = `grep -rlF -e '${PASSPHRASE}' -e ${s3.readOnly.AWS_SECRET_ACCESS_KEY} /etc/steppe /var/lib /var/log /root || true`;
    expect(await reader.on('client-2', `${left}; ls /usr/local/lib/steppe | grep staged || true`)).toBe('');

    await cluster.run(`env ${remove.replace('remove', '$& -yes')}; env ${stop}`);
    expect(await cluster.run(`env ${first}`)).toMatch(/, made at .*can start when these are restored too/);
    expect(await reader.refused('workstation', 'steppe app start -name=shop')).toContain('is unfinished');
    for (const command of rest) await cluster.run(`env ${command}`);

    await cluster.point(NEW, 'shop');
    await cluster.untilVisit('shop/check', /^ok$/);
    expect(JSON.parse(await cluster.visit('shop/'))).toEqual(expect.arrayContaining([...ordered]));
    expect(await cluster.steppe('doctor || true')).not.toContain('jobs.backups');
    expect((await cluster.steppe('backups list')).match(/volume default\/shop\/data/g)).toHaveLength(3);
  }, 900_000);

  test('is also restored by `init`, from a backup that is listed without a cluster', async () => {
    await cluster.run('rm -r ~/.config/steppe');
    const id = await cluster.run(
      withRepository(
        'backups list',
        `-t '{{ range . }}{{ if eq .Kind "cluster" }}{{ println .ID }}{{ end }}{{ end }}' | head -c 8`,
      ),
    );
    const output = await cluster.run(withRepository('init', `-restore=${id} -address=127.0.0.1`));
    expect(output).toMatch(
      /Restored the region[^]*add a client, and then run:\n +steppe app stop -namespace=default -name=shop\n/,
    );
  });
});
