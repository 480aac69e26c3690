// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);

const FILE = '/run/shared/north.backup';
const PASSPHRASE = '-passphrase-file=/run/shared/passphrase';
const RESTORE = `steppe init ${PASSPHRASE} -restore=${FILE}`;
const KEYS = '/etc/steppe/server-keys';
const SECOND_KEY = Buffer.alloc(32, 7).toString('base64');
const UPLOADS = '/var/lib/steppe/server/uploads';
const JOB = JSON.stringify({
  ID: 'files',
  TaskGroups: [
    {
      Name: 'g',
      Count: 0,
      Tasks: [{ Name: 't', Driver: 'exec', Config: { command: 'true' }, Artifacts: [{ GetterSource: './data' }] }],
    },
  ],
});
const DAY_SECONDS = 86_400;

/** The reader would repeat a command that fails. */
const steppe = (machine: string, words: string): Promise<string> => reader.on(machine, `env steppe ${words}`);

async function readBackupAge(machine: string): Promise<number> {
  const metrics = await reader.on(machine, 'steppe operator api /v1/metrics | grep backup.age_seconds');
  return Number(/backup\.age_seconds"[^}]*?"Value":([\d.e+]+)/.exec(metrics)?.[1]);
}

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('a backup', () => {
  beforeAll(async () => {
    await hosts.create({ alder: '10.0.0.11', birch: '10.0.0.12', cedar: '10.0.0.21', elm: '10.0.0.31' });
    await reader.on('alder and birch and cedar and elm', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await reader.on('alder', 'echo correct horse battery > /run/shared/passphrase');
    await steppe('alder', 'init -region=north -datacenter=shed');
    await steppe('cedar', 'join 10.0.0.11 CLIENT_TOKEN');
    await steppe('alder', 'var put app/db password=sesame');
    await steppe('alder', `operator gossip keyring install ${SECOND_KEY}`);
    await reader.on('alder', `head -c 3000000 /dev/urandom > /run/shared/data; echo '${JOB}' > /run/shared/job.json`);
    await steppe('alder', 'job run -detach -json /run/shared/job.json');
    await steppe('alder', 'tls ca rotate');
  });
  afterAll(() => hosts.remove());

  test('needs a management token, and is verified', async () => {
    expect(await readBackupAge('alder')).toBeGreaterThan(DAY_SECONDS);
    const anonymous = await reader.on('alder', 'curl -sk -X PUT https://10.0.0.11:4646/v1/operator/backup/keys');
    expect(anonymous).toContain('Permission denied');
    expect(await steppe('alder', `backup ${PASSPHRASE} ${FILE}`)).toContain('1 of 1 decrypted\nUploads   = 1 of 1');
    await reader.on('alder', `stat -c '%a %n' ${FILE}*`, `600 ${FILE}`);
    await steppe('birch', `backup ${PASSPHRASE} -extract-snapshot=state.snap ${FILE}`);
    await steppe('birch', 'operator snapshot inspect state.snap');
  });

  test('names the uploads that the region has lost, and an earlier one brings them back', async () => {
    await reader.on('alder', `rm ${UPLOADS}/*`);
    expect(await reader.refused('alder', `steppe backup ${PASSPHRASE} /run/shared/partial`)).toContain(
      'no server had the upload',
    );
    await steppe('alder', `backup ${PASSPHRASE} -restore-uploads ${FILE}`);
    await reader.on('alder', `cmp /run/shared/data ${UPLOADS}/*`);
  });

  test('is not restored over a working region, or from a damaged file', async () => {
    expect(await reader.refused('alder', `${RESTORE} -replace`)).toContain('a working region');
    await reader.on('birch', `head -c -1 ${FILE} > ${FILE}.cut`);
    expect(await reader.refused('birch', `${RESTORE}.cut`)).toContain('damaged or incomplete');
    const guess = `STEPPE_BACKUP_PASSPHRASE=wrong steppe init -restore=${FILE}`;
    expect(await reader.refused('birch', guess)).toContain('the passphrase is wrong');
    await reader.on('birch', `test ! -e ${KEYS}`);
  });

  test('is restored on another machine, also in several attempts', async () => {
    await reader.on('alder', 'systemctl poweroff');
    await reader.on('birch', `${RESTORE} -no-start && cp ${KEYS}/management.token.pending temporary`);
    expect(await reader.refused('birch', 'steppe init')).toContain('unfinished');
    expect(await reader.on('birch', RESTORE)).toContain('Restored the region north');
    await reader.on('birch', `cmp /run/shared/data ${UPLOADS}/*`);
    expect(await steppe('birch', 'var get app/db')).toContain('sesame');
    expect(await steppe('birch', 'operator gossip keyring list')).toContain(SECOND_KEY);
    expect(await steppe('birch', 'server members')).toContain('shed');
    await reader.on('birch', 'grep "node_namespaces.*default" /etc/steppe/server.hcl');
    expect(await readBackupAge('birch')).toBeLessThan(DAY_SECONDS);
  });

  test('is restored only once, even if the command has missed its success', async () => {
    await steppe('birch', 'var put app/later since=restore');
    expect(await reader.on('birch', `${RESTORE} -replace`)).toContain('already been restored');
    await reader.on(
      'birch',
      `mv temporary ${KEYS}/management.token.pending; mv ${KEYS}/restored-backup ${KEYS}/restored-backup.pending`,
    );
    await reader.on('birch', RESTORE);
    await steppe('birch', 'var get app/later');
  });

  test('lets the other machines return, whose events survive a power cut', async () => {
    await steppe('cedar', 'join 10.0.0.12 CLIENT_TOKEN');
    await reader.powerOn('alder');
    await steppe('alder', 'join 10.0.0.12 SERVER_TOKEN');
    await reader.on('alder', 'steppe events -address=https://10.0.0.11:4646 | grep "birch.*became the leader"');
    await reader.on('birch', 'steppe operator raft list-peers | grep "alder.*true"');
    await reader.on('alder', 'systemctl poweroff');
    await reader.on('birch', 'steppe events && grep "Server failed" /var/lib/steppe/server/recent-events.json');
    await reader.on('birch', 'systemctl poweroff');
    await reader.powerOn('alder and birch');
    await steppe('alder and birch', 'start');
    await reader.on('alder', 'steppe events -address=https://10.0.0.11:4646 | grep "alder.*Server failed"');
  });

  test('replaces a server whose region is lost only when told to, here by a single server', async () => {
    await reader.on('alder and birch', 'systemctl poweroff');
    await reader.powerOn('alder');
    expect(await reader.refused('alder', `${RESTORE} -single`)).toContain('pass -replace');
    expect(await reader.on('alder', `${RESTORE} -single -replace`)).toContain('Moved /var/lib/steppe');
    expect(await steppe('alder', 'var get app/db')).toContain('sesame');
  });

  test('from before a rotation of the CA brings back the client and the connection on its server', async () => {
    await steppe('elm', 'init -single -client');
    await steppe('elm', `backup ${PASSPHRASE} ${FILE}.elm`);
    await steppe('elm', 'tls ca rotate');
    await reader.on('elm', 'systemctl poweroff');
    await reader.powerOn('elm');
    const replace = `${RESTORE}.elm -replace`;
    const mistyped = await reader.refused('elm', `${replace} -name=a/b -address=10.0.0.99`);
    expect(mistyped).toContain('Nothing was changed, because of these 2 problems');
    expect(await reader.on('elm', replace)).toContain('Try: steppe status');
    expect(await steppe('elm', 'node status')).toMatch(/elm.*ready/);
    await steppe('elm', 'join 10.0.0.31 CLIENT_TOKEN');
  });
});
