// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  createTempDirectory,
  eventually,
  hasRestic,
  hasSeaweedFs,
  S3Server,
  skipUnless,
  writeFiles,
} from '@steppe/testing';
import { whyNoHosts } from '../docs/test-hosts.js';
import { DEPLOY, InitCluster } from './init-cluster.js';

const s3 = new S3Server('10.0.0.2');
const variablesOf = (credentials: object): string =>
  Object.entries(credentials)
    .map((pair) => pair.join('='))
    .join(' ');
const REPOSITORY = s3.repository;
const PASSPHRASE = 'the-passphrase-of-the-test';
const SECRETS = `STEPPE_BACKUP_PASSPHRASE=${PASSPHRASE} ${variablesOf(s3.credentials)}`;
const RESTIC = `${variablesOf(s3.credentials)} RESTIC_PASSWORD=${PASSPHRASE} RESTIC_REPOSITORY=${REPOSITORY} restic --no-cache`;
const AS_TEAM = 'HOME=/nonexistent NOMAD_NAMESPACE=team STEPPE_CONNECTION="$(cat /run/shared/ci.json)"';

const cluster = new InitCluster();
const reason = whyNoHosts() ?? (hasRestic && hasSeaweedFs ? undefined : 'restic or SeaweedFS is not installed');
const projectOf = (name: string, backup: string): string =>
  writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ name, steppe: { volumes: { data: '/data' }, memory: 64, backup } }),
    'server.js': `require('http').createServer((_, response) => response.end()).listen(process.env.PORT);`,
  });
/** Its command saves all that it can see of processes and their secrets. */
const shop = projectOf(
  'shop',
  '(env; cat /proc/*/environ /proc/*/cmdline /secrets/*; true) > $STEPPE_BACKUP_DIR/data/seen',
);
const blog = projectOf('blog', 'test -e /data/mended || { echo words of the app; exit 3; }');

const run = (line: string): Promise<string> => cluster.reader.on('workstation', `(${line}) 2>&1`);
const refused = (line: string): Promise<string> => run(`if ${line}; then exit 1; fi`);
const readStatus = async (): Promise<Record<string, unknown>> => JSON.parse(await run('steppe backups status -json'));
const countTokens = (): Promise<string> => run('steppe acl token list | grep -c "steppe backups" || true');
const findings = async (): Promise<unknown> =>
  (JSON.parse(await run('steppe doctor -json || true')) as { Findings: { ID: string }[] }).Findings.filter(({ ID }) =>
    ID.startsWith('jobs.'),
  );

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('scheduled backups', () => {
  beforeAll(async () => {
    await cluster.start();
    await run(`setsid ${s3.prepareCommand().join(' ')} > /run/weed.log 2>&1 & true`);
    await cluster.joinClient('server-1', '-http-port=4656 10.0.0.11');
    await cluster.steppe('namespace apply team');
    await cluster.steppe('connection export -namespace=team -app=shop /run/shared/ci.json');
    await Promise.all([run(`cd ${shop}; ${AS_TEAM} ${DEPLOY}`), run(`cd ${blog}; ${DEPLOY}`)]);
    await eventually(() => run(`curl -sSf -X PUT -d ready ${s3.readyUrl}`));
  }, 300_000);
  afterAll(async () => {
    await cluster.hosts.remove();
    await s3.stop();
  });

  test('a node without restic is refused, and nothing is left', async () => {
    await cluster.reader.on(
      'server-1',
      `mkdir /run/hidden; mknod /run/hidden/restic c 0 0; mount -t overlay -o ro,lowerdir=/run/hidden:/usr/bin overlay /usr/bin`,
    );
    const output = await refused(`${SECRETS} steppe backups enable ${REPOSITORY}`);
    await cluster.reader.on('server-1', 'umount -l /usr/bin');
    expect(output).toMatch(/Nothing was changed.*apt-get install restic/);
    expect(await countTokens()).toBe('0\n');
    expect(await run('steppe var list -namespace=steppe.backups')).not.toContain('nomad/jobs');
  });

  test('the first backup saves a good app beside a failing one, which is one finding without its output', async () => {
    const output = await refused(`${SECRETS} steppe backups enable -at='0 3 29 2 *' ${REPOSITORY}`);
    expect(output).toMatch(/Backups are on[^]*Backed up the region[^]*Backed up team\/shop/);
    expect(output).toContain('default/blog: Its backup has failed. Its "backup" command has failed.');
    expect(await run(`cd ${shop}; ${AS_TEAM} steppe app status`)).toMatch(/= healthy[^]*Last Backup += \w+ ago/);
    const shown = [await findings(), await readStatus(), await run(`cd ${blog}; steppe app status`)];
    expect(shown[0]).toMatchObject([{ ID: 'jobs.backups', Subjects: ['app blog in default'] }]);
    expect(JSON.stringify([output, shown])).not.toMatch(/words of the app|secret-of|passphrase-of/);
  }, 300_000);

  test('the command of an app sees no credential', async () => {
    const file = 'volume+team+shop+data.tar';
    const seen = await run(`${RESTIC} dump --path=/${file} latest /${file} | tar -xO ./seen`);
    expect(seen).toContain('NOMAD_ALLOC_ID');
    expect(seen).not.toMatch(/secret-of|passphrase-of|RESTIC_|AWS_/);
  });

  test('wrong secrets are refused, and leave the working ones', async () => {
    expect(await refused(`STEPPE_BACKUP_PASSPHRASE=another-passphrase steppe backups enable ${REPOSITORY}`)).toContain(
      'the passphrase is wrong',
    );
    expect(await refused(`${variablesOf(s3.readOnly)} steppe backups enable ${REPOSITORY}`)).toContain('cannot write');
    expect(await countTokens()).toBe('1\n');
  }, 300_000);

  test('a run that is killed while it prunes is found, and does not block the next, also with a new CA', async () => {
    await run(`cd ${blog}; steppe app run -i=false touch /data/mended`);
    // An incomplete file gives the retention something to delete.
    const [{ hostname }] = JSON.parse(await run(`${RESTIC} snapshots --json`));
    await run(`echo | ${RESTIC} backup --stdin --host=${hostname} --tag=steppe,pair=1 --time='2099-01-01 00:00:00'`);
    // The host has its own processes. This kills the run once the lock of its retention is in the repository.
    const killer = `until pid=$(pgrep -f '^restic.* --prune') && curl -s -H 'Accept: application/json' http://10.0.0.2:8888/buckets/backups/steppe/locks/ | grep -q FullPath; do sleep 0.01; done; kill -KILL $(ps -o ppid= $pid) $pid`;
    const [output] = await Promise.all([refused('steppe backups run'), cluster.reader.on('server-1', killer)]);
    expect(output).toContain('ended early');
    expect(await run(`${RESTIC} --no-lock list locks`)).toMatch(/^\w{64}$/m);
    await eventually(async () => expect(await findings()).toMatchObject([{ Subjects: ['the backups'] }]));

    await cluster.steppe('tls ca rotate');
    expect(await run('steppe backups run')).toMatch(/Backed up the region[^]*Backed up default\/blog/);
    await run('steppe system gc');
    expect(await findings()).toEqual([]);
    expect(await run('steppe doctor || true')).toMatch(/Last good backup of the region: \w+ old/);
    expect(await run(`${RESTIC} check; ${RESTIC} snapshots | grep -c cluster.backup`)).toMatch(/no errors[^]*\n3\n$/);
  }, 300_000);

  test('disable deletes the token and the secrets', async () => {
    await run('steppe backups disable');
    expect(await readStatus()).toEqual({ Enabled: false });
    expect(await countTokens()).toBe('0\n');
    expect(await run('steppe var list -namespace=steppe.backups')).not.toContain('nomad/jobs');
  });
});
