// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whyNoHosts } from '../docs/test-hosts.js';
import { DEPLOY, InitCluster } from './init-cluster.js';

const cluster = new InitCluster();
const reason = whyNoHosts();
const project = writeFiles(createTempDirectory(), {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: {
      release: 'echo migrated',
      cron: { report: { at: '0 3 29 2 *', run: 'echo reported $WORD; exit 3' } },
      volumes: { data: '/data' },
    },
  }),
  'server.js': `console.log('serving', process.env.WORD);
    require('http').createServer((_, response) => response.end()).listen(process.env.PORT);`,
});
const ARCHIVE = '/run/shared/data.tgz';
const AS_CI = 'export HOME=/nonexistent NOMAD_NAMESPACE=team STEPPE_CONNECTION="$(cat /run/shared/ci.json)"';
const run = (line: string): Promise<string> =>
  cluster.reader.on('workstation', `(cd ${project}; ${AS_CI}; ${line}) 2>&1`);
const refused = (line: string): Promise<string> => run(`if ${line}; then exit 1; fi`);
const listFiles = (): Promise<string> =>
  run(`steppe app run -i=false 'cd /data; find . -mindepth 1 -printf "%p %m %l %n %Ts\\n" | sort; sha256sum big'`);

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('with the credential of an app', () => {
  beforeAll(async () => {
    await cluster.start();
    await cluster.joinClient('client-1');
    await cluster.steppe('namespace apply team');
    await cluster.steppe('connection export -namespace=team -app=shop /run/shared/ci.json');
    await run(`echo WORD=one | ${DEPLOY} -env-file=- -healthy-deadline=3m`);
  });
  afterAll(() => cluster.hosts.remove());

  test('a new cluster keeps namespaces apart, and the credential cannot destroy data', async () => {
    const exported = await cluster.reader.on(
      'workstation',
      'env steppe connection export -namespace=team -app=blog 2>&1 || true',
    );
    expect(exported).toMatch(/Nothing was created.*such as shop/);
    expect(await refused('steppe app destroy -yes -volumes')).toContain('Nothing was destroyed');
  });

  test('logs name processes and releases, also of later runs, and the status gives causes', async () => {
    await run('setsid steppe app logs -f > /run/shared/followed 2>&1 < /dev/null & true');
    const expectLine = (line: RegExp) =>
      eventually(async () => expect(await run('cat /run/shared/followed')).toMatch(line));
    await expectLine(/\[release v0 \w{8}] migrated/);
    await run('steppe job periodic force -detach shop/cron-report');
    await expectLine(/\[cron-report v0 \w{8}] reported one/);
    await run('steppe app env set WORD=two; steppe job periodic force -detach shop/cron-report');
    await expectLine(
      /\[web v0 \w{8}] serving one[^]*\[web v1 \w{8}] serving two[^]*\[cron-report v1 \w{8}] reported two/,
    );
    expect(await run('steppe app logs -all -process=report | sort')).toMatch(/^.* v0 .* one\n.* v1 .* two\n$/);
    await eventually(async () =>
      expect(await run('steppe app status')).toMatch(/1 serves[^]*task report is failing: .*3/),
    );
    expect(await run('steppe app list -namespace="*"')).toMatch(/shop +team +degraded +1/);
  });

  test('the backup command saves SQLite while it is written to, and leaves no copy behind', async () => {
    const manifest = readFileSync(join(project, 'package.json'), 'utf8');
    const { name, steppe } = JSON.parse(manifest);
    const backup = `test ! -e /data/fail || { echo no luck; exit 3; }; sqlite3 /data/shop.db "vacuum into '$STEPPE_BACKUP_DIR/data/shop.db'"`;
    writeFiles(project, { 'package.json': JSON.stringify({ name, steppe: { ...steppe, backup } }) });
    expect(await run(DEPLOY)).toContain('The backup command changes from none to');
    const writer = `(echo "pragma journal_mode=wal; create table t(a);"; while ! test -e /data/fail; do echo "insert into t values (1);"; done) | sqlite3 -cmd ".timeout 9000" /data/shop.db`;
    await run(`setsid steppe app run -i=false '${writer}' > /dev/null 2>&1 < /dev/null & true`);
    await eventually(() => run(`steppe app run -i=false 'test -s /data/shop.db-wal'`));

    expect(await run('steppe app volume save data /run/shared/live.tgz')).not.toContain('Warning');
    const check = `sqlite3 shop.db 'pragma integrity_check; select count(*) > 0 from t'`;
    expect(await run(`cd $(mktemp -d); tar -xf /run/shared/live.tgz; ls; ${check}`)).toBe('shop.db\nok\n1\n');
    const findCopies = (): Promise<string> =>
      cluster.reader.on('client-1', 'find /var/lib/steppe* -path "*/tmp/backup"');
    await eventually(async () => expect(await findCopies()).toBe(''));

    await run(`steppe app run -i=false 'touch /data/fail'`);
    expect(await refused('steppe app volume save data /run/shared/failed.tgz')).toMatch(
      /no luck[^]*command has failed/,
    );
    writeFiles(project, { 'package.json': manifest });
    await run(`${DEPLOY} && steppe app run -i=false 'rm /data/*'`);
  }, 300_000);

  test('an archive brings the app back from a lost node, and nothing starts it on an empty volume', async () => {
    await run(
      `steppe app run -i=false 'cd /data; head -c 20M /dev/urandom > big; mkdir locked; ln big locked/hard; ln -s /etc/passwd .link; chmod 500 locked'`,
    );
    const files = await listFiles();
    await run(`steppe app volume save data ${ARCHIVE}`);
    expect(await refused(`steppe app volume restore -replace data ${ARCHIVE}`)).toContain('under a running app');
    await cluster.reader.on('client-1', 'systemctl poweroff');
    await cluster.joinClient('client-2');
    await eventually(async () => expect(await run('steppe app status')).toContain('which is down'));
    for (const line of [DEPLOY, 'steppe app env set WORD=three', 'steppe app revert'])
      expect(await refused(line)).toContain('Bring that node back');
    await run('steppe app stop');
    const [, remedy = ''] = /`steppe (volume delete .*?)`/.exec(await refused(`${DEPLOY} -new-volumes`)) ?? [];
    await cluster.steppe(remedy);
    expect(await run(`${DEPLOY} -new-volumes`)).toMatch(/Created the empty volume steppe-shop--data\.[^]*is stopped/);
    await run(`steppe app volume restore data - < ${ARCHIVE}`);
    expect(await refused(`head -c -4 ${ARCHIVE} | steppe app volume restore -replace data -`)).toContain('unchanged');
    await run('steppe app start');
    expect(await listFiles()).toBe(files);
  }, 900_000);
});
