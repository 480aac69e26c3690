// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whyNoHosts } from '../docs/test-hosts.js';
import { root } from '../workspace/workspace-dirs.js';
import { DEPLOY, InitCluster } from './init-cluster.js';

const cluster = new InitCluster();
const project = createTempDirectory();
const [traefik, pebble] = ['traefik', 'pebble'].map((name) => programOnPath(name));
const reason =
  whyNoHosts() ??
  [
    traefik === undefined && 'traefik is not installed',
    pebble === undefined && 'pebble is not installed',
    !existsSync('/usr/lib/postgresql') && 'pg_ctlcluster is not installed',
  ].find((text) => text !== false);

const DATABASE = 'postgres://postgres@10.0.0.11/postgres';
const URL = 'https://shop.example.com';
const ROOT = '/run/shared/acme-root.pem';
const SETTINGS = {
  domain: 'shop.example.com',
  release: 'npm run migrate',
  processes: { worker: 'node worker.js' },
  cron: { report: { at: '0 3 * * *', run: 'node report.js > uploads/report.txt' } },
  volumes: { uploads: 'uploads' },
  targets: { staging: { domain: 'staging.example.com', processes: {}, cron: {}, release: false } },
};

function writeApp(version: string, { migration = '', prelude = '' } = {}): void {
  writeFiles(project, {
    'package.json': JSON.stringify({
      name: 'shop',
      scripts: { start: 'node server.js', migrate: 'node migrate.js' },
      steppe: SETTINGS,
    }),
    'db.js': `exports.version = '${version} ' + process.env.GREETING;
      exports.sql = (text) => require('child_process').execFileSync('psql', [process.env.DATABASE_URL, '-qAt', '-v', 'ON_ERROR_STOP=1', '-c', text], { encoding: 'utf8' }).trim();`,
    'migrate.js': `const { sql, version } = require('./db');
      sql('create table if not exists events (id serial, what text)');
      sql("insert into events (what) values ('migration " + version + "')");
      ${migration}
      sql("insert into events (what) values ('migrated')");
      console.log('the database is at', version);`,
    'worker.js': `const { sql, version } = require('./db');
      sql("insert into events (what) values ('worker " + version + "')");
      setInterval(() => {}, 1000);`,
    'report.js': `console.log('report', require('./db').version);`,
    'server.js': `${prelude}
      require('http').createServer(({ url }, response) => {
        if (url === '/') setTimeout(() => response.end(require('./db').version), 100);
        else require('fs').readFile('.' + url, (error, text) => response.end(error?.code ?? text));
      }).listen(process.env.PORT);`,
  });
}

/** As in CI, with one secret variable and no saved connection. */
const AS_CI = 'export HOME=/nonexistent STEPPE_CONNECTION="$(cat /run/shared/ci.json)"';
const run = (line: string): Promise<string> =>
  cluster.reader.on('workstation', `(cd ${project}; ${AS_CI}; ${line}) 2>&1`);
const refused = (line: string): Promise<string> => run(`if ${line}; then exit 1; fi`);
const get = (url: string): Promise<string> => run(`curl -sS --cacert ${ROOT} ${url}`);
const events = async (): Promise<readonly string[]> =>
  (await run(`psql ${DATABASE} -Atc 'select what from events order by id'`)).trim().split('\n');
const underLoad = (work: () => Promise<void>): Promise<unknown> => cluster.underLoad(URL, work, { ca: ROOT });
const doctor = (): Promise<string> => cluster.steppe('doctor || true');

async function expectReport(text: string): Promise<void> {
  await cluster.steppe('job periodic force shop/cron-report');
  await eventually(async () => expect(await get(`${URL}/uploads/report.txt`)).toBe(`report ${text}\n`));
}

async function startPeers(): Promise<void> {
  const config = {
    listenAddress: '10.0.0.11:14000',
    managementListenAddress: '10.0.0.11:15000',
    httpPort: 80,
    tlsPort: 443,
  };
  await cluster.reader.on(
    'server-1',
    `cd /run/shared
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble -addext subjectAltName=IP:10.0.0.11 -keyout pebble.key -out pebble.pem 2>&1
    echo '${JSON.stringify({ pebble: { ...config, certificate: 'pebble.pem', privateKey: 'pebble.key' } })}' > pebble.json
    PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid ${pebble} -config pebble.json > /run/pebble.log 2>&1 &
    install -d -o postgres /var/lib/database
    postgres() { setpriv --reuid=postgres --regid=postgres --clear-groups /usr/lib/postgresql/*/bin/"$1" -D /var/lib/database "\${@:2}"; }
    postgres initdb -A trust --no-sync
    echo 'host all all 10.0.0.0/24 trust' >> /var/lib/database/pg_hba.conf
    postgres pg_ctl -w -l /var/lib/database/log -o "-h 10.0.0.11 -k '' -F" start`,
  );
  await cluster.reader.on(
    'server-1',
    `curl -sSf --cacert /run/shared/pebble.pem -o ${ROOT} https://10.0.0.11:15000/roots/0`,
  );
  await cluster.reader.on('client-1', `install ${traefik} /usr/local/bin/traefik`);
}

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('an app with a database, a worker, a cron task, a volume and a domain', () => {
  beforeAll(async () => {
    await cluster.start();
    await cluster.joinClient('client-1');
    await Promise.all([cluster.joinClient('client-2'), startPeers()]);
    await cluster.reader.on('workstation', 'echo 10.0.0.21 shop.example.com staging.example.com >> /etc/hosts');
    await cluster.steppe('connection export -app=shop -shared-namespace /run/shared/ci.json');
  });
  afterAll(() => cluster.hosts.remove());

  test('is migrated and deployed with a token of its own', async () => {
    writeApp('one');
    const output = await run(
      `printf 'DATABASE_URL=${DATABASE}\\nGREETING=hello' | ${DEPLOY} -env-file=- -count=2 -healthy-deadline=3m`,
    );
    expect(output).toMatch(
      /The app runs only there[^]*the database is at one hello[^]*running at:\n {2}https:\/\/shop\.example\.com\n/,
    );
    expect(await events()).toEqual(['migration one hello', 'migrated', 'worker one hello']);
    expect(await refused('steppe var get nomad/jobs/other')).toContain('Permission denied');
    expect(await cluster.steppe('acl token list')).toMatch(/deploy shop .*false/);
  });

  test('gets its certificate by the remedies of doctor', async () => {
    const remedy = async (cause: RegExp): Promise<string> => {
      const finding = await eventually(async () => {
        const [, text = ''] = (await doctor()).split('jobs.domains: domain shop.example.com');
        expect(text).toMatch(cause);
        return text;
      });
      return /`steppe ([^`]+)`/.exec(finding.slice(finding.indexOf('Remedy:')))?.[1] ?? '';
    };
    await cluster.steppe(
      `${await remedy(/No ingress serves/)} -acme-server=https://10.0.0.11:14000/dir -acme-ca=/run/shared/pebble.pem`,
    );
    // The certificate authority cannot resolve the domain yet.
    const restart = await remedy(/has no certificate: .*shop\.example\.com/);
    await cluster.reader.on('server-1', 'echo 10.0.0.21 shop.example.com staging.example.com >> /etc/hosts');
    await cluster.steppe(restart);
    await eventually(async () => expect(await get(URL)).toBe('one hello'));
    expect(await run('curl -sSi http://shop.example.com/a')).toMatch(/^location: https:\/\/shop\.example\.com\/a/im);
    expect(await doctor()).not.toContain('domain shop');
  });

  test('runs one-off commands beside its instances', async () => {
    expect(await run(`echo kept | steppe app run -- 'cat > uploads/file; echo $GREETING $NOMAD_JOB_PARENT_ID'`)).toBe(
      'hello shop/run\n',
    );
    expect(await get(`${URL}/uploads/file`)).toBe('kept\n');
    expect(await run(`steppe app run -- node -e 'process.exit(7)' || echo code $?`)).toBe('code 7\n');
    const limitWith = (mb: number) => `steppe app run -memory=${mb} -- 'echo ${mb} $NOMAD_MEMORY_LIMIT' </dev/null`;
    expect(await run(`(${limitWith(100)} & ${limitWith(120)}; wait) | sort`)).toBe('100 164\n120 184\n');
    expect(await run(`script -qec "steppe app run -- 'test -t 0 -a -t 1 && echo in a terminal'" /dev/null`)).toContain(
      'in a terminal',
    );
  });

  test('is updated without a failed request, and keeps its files', async () => {
    writeApp('two');
    expect(await underLoad(async () => void (await run(DEPLOY)))).toEqual(['one hello', 'two hello']);
    expect((await events()).slice(3)).toEqual(['migration two hello', 'migrated', 'worker two hello']);
    expect(await get(`${URL}/uploads/file`)).toBe('kept\n');
    await expectReport('two hello');
    expect(await run(DEPLOY)).toMatch(/has already succeeded[^]*Version 1 is deployed/);
  });

  test('gets another value without a build, an upload or a migration', async () => {
    writeApp('unfinished');
    const change = async (): Promise<void> =>
      expect(await run('steppe app env set GREETING=hi')).not.toMatch(/Packing|Uploading|pre-deploy step/);
    expect(await underLoad(change)).toEqual(['two hello', 'two hi']);
    expect((await events()).slice(6)).toEqual(['worker two hi']);
    await expectReport('two hi');
    expect(await run('steppe app env list')).toMatch(/^DATABASE_URL += \(hidden\)\nGREETING += \(hidden\)\n$/);
    expect(await run('steppe app env list -reveal')).toMatch(/GREETING += hi\n/);
  });

  test('keeps answering through a broken migration and a broken release', async () => {
    const breakTwice = async (): Promise<void> => {
      writeApp('three', { migration: `sql('alter table missing add x int');` });
      expect(await refused(DEPLOY)).toMatch(
        /relation "missing" does not exist[^]*The pre-deploy step failed .*Nothing was rolled out/,
      );
      writeApp('four', { prelude: `throw new Error('broken');` });
      expect(await refused(DEPLOY)).toContain('The job was reverted to version 2.');
    };
    expect(await underLoad(breakTwice)).toEqual(['two hi']);
    expect(await run('steppe app status')).toMatch(
      /web +2 +2[^]*worker +1 +1[^]*report +0 3 \* \* \* +\d+ +complete[^]*steppe-shop--uploads .* ready/,
    );
  });

  test('is reverted with its cron task', async () => {
    await run('steppe app revert -yes');
    expect(await run('steppe app revert')).toContain('has already been reverted');
    expect(await get(URL)).toBe('two hello');
    await expectReport('two hello');
  });

  test('repeats an interrupted deployment, and runs no two migrations at once', async () => {
    const held = `while (!require('fs').existsSync('uploads/go')) sql('select pg_sleep(0.1)');`;
    const before = (await events()).length;
    writeApp('five', { migration: held });
    await run(`${DEPLOY} > /run/first.log 2>&1 & echo $! > /run/first.pid`);
    await eventually(async () => expect(await events()).toContain('migration five hello'));
    await run('kill -9 $(cat /run/first.pid)');
    writeApp('six');
    const second = run(`${DEPLOY} > /run/second.log 2>&1; cat /run/second.log`);
    await eventually(() => run('grep "Waiting for the pre-deploy step" /run/second.log'));
    await run('steppe app run -- touch uploads/go');
    expect(await second).toContain('is deployed');
    expect((await events()).slice(before)).toEqual([
      'migration five hello',
      'migrated',
      'migration six hello',
      'migrated',
      'worker six hello',
    ]);
  });

  test('has a target beside it, which cannot take its domain', async () => {
    const asAdministrator = (line: string): Promise<string> =>
      cluster.reader.on('workstation', `(cd ${project}; ${line}) 2>&1`);
    await asAdministrator(`echo GREETING=staging | ${DEPLOY} -target=staging -env-file=- -healthy-deadline=3m`);
    await eventually(async () => expect(await get('https://staging.example.com')).toBe('six staging'));
    expect(await get('https://staging.example.com/uploads/file')).toBe('ENOENT');
    expect(await asAdministrator(`! ${DEPLOY} -name=copy`)).toContain(
      'The domain shop.example.com belongs to the app "shop"',
    );
  });

  test('needs only the policy of the manual for a web process', async () => {
    const manual = readFileSync(join(root, 'docs/jobs/deploy.md'), 'utf8');
    const policy = /```hcl\n(# deploy\.policy\.hcl[^`]+)/.exec(manual)?.[1]?.replace('shop', 'plain') ?? '';
    const plain = writeFiles(createTempDirectory(), {
      'package.json': '{ "name": "plain" }',
      'server.js': `require('http').createServer().listen(process.env.PORT)`,
      'policy.hcl': policy,
    });
    await cluster.steppe(
      `acl policy apply plain ${plain}/policy.hcl; steppe connection export -policy=plain /run/shared/plain.json`,
    );
    const commands = `echo A=1 | ${DEPLOY} -env-file=- -healthy-deadline=3m; steppe app env set -detach A=2; steppe app status`;
    expect(await run(`cd ${plain}; STEPPE_CONNECTION="$(cat /run/shared/plain.json)"; ${commands}`)).toMatch(
      /Version += 1/,
    );
  });

  test('is destroyed, and its data only on request', async () => {
    expect(await run('steppe app destroy -yes')).toContain('Its data stays in steppe-shop--uploads.');
    expect(await cluster.steppe('job status; steppe var list')).not.toMatch(/shop[ /]/);
    await cluster.reader.on('workstation', 'env steppe app destroy -yes -volumes -name=shop');
    expect((await cluster.steppe('volume status -type=host')).match(/steppe-\S+/g)).toEqual([
      'steppe-shop-staging--uploads',
    ]);
  });
});
