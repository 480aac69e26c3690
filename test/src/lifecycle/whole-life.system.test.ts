// @needs real-time
import { expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { RemedyCluster } from '../remedies/remedy-cluster.js';
import { edit } from '../remedies/server-steps.js';
import { APP_JOB, DATABASE_JOB, VOLUME } from './ledger-jobs.js';

const CGROUP = `life-${randomUUID()}`;
const cluster = new RemedyCluster('s1', 's2', 's3', 's4', 'store', 'front', 'desk');
const on = (name: string, command: string) => cluster.on(name, command);
const onAll = (names: readonly string[], command: string) => Promise.all(names.map((name) => on(name, command)));
/** Runs a command on the workstation, as often as an election requires. */
const steppe = (command: string) => eventually(() => on('desk', `steppe ${command}`));
/** Leaves out the warning about a failover. */
const query = (command: string) => on('desk', `steppe ${command} 2>/dev/null`);
const waitFor = (command: string, pattern: RegExp) =>
  eventually(async () => expect((await cluster.host('desk').run(`steppe ${command}`)).output).toMatch(pattern));

async function refused(name: string, command: string): Promise<string> {
  const { code, output } = await cluster.host(name).run(command);
  expect({ code, output }).not.toMatchObject({ code: 0 });
  return output;
}

const joinCommand = (role: string) => eventually(() => query(`join-token create -role=${role}`));
const nodeId = (name: string) => eventually(() => query(`node status -quiet -filter='Name == "${name}"'`));
const setPassword = (job: string, password: string) => steppe(`var put -force nomad/jobs/${job} password=${password}`);
const readdress = (name: string, address: string) =>
  on(name, `ip address flush dev eth0; ip address add ${address}/24 dev eth0; ip route replace default dev eth0`);

/** The machines share the cgroups of all tests, and uninstalling removes the parent. */
async function joinClient(name: string): Promise<void> {
  await on(name, (await joinCommand('client')).replace('steppe join', 'steppe-worker join -no-start'));
  await on(
    name,
    `sed -i 's/^client {/& cgroup_parent = "${CGROUP}-${name}"/' /etc/steppe/worker.hcl; steppe-worker start`,
  );
}

async function connectDesk(server: string): Promise<void> {
  await on(server, `steppe connection export -management /run/shared/${server}.json`);
  await on('desk', `steppe connection import /run/shared/${server}.json`);
}

const expectVoters = (count: number) =>
  eventually(async () => {
    const { Healthy, Voters } = JSON.parse(await query('operator api /v1/operator/autopilot/health'));
    expect([Healthy, Voters.length]).toEqual([true, count]);
  });

let rows = 0;
let hasFailed = false;
const withPostgres = skipUnless(test, existsSync('/usr/lib/postgresql'), 'pg_ctlcluster is not installed');

/** Adds a row through the application, which must still see all earlier ones. */
async function addRow(): Promise<void> {
  rows += 1;
  await eventually(async () => {
    const [{ Address }] = JSON.parse(await query('operator api /v1/service/app'));
    expect(await on('desk', `curl -sS -m 10 ${Address}:8080/${rows}`)).toBe(`${rows}`);
  });
}

/** Each step builds on the ones before it. */
function step(title: string, operate: () => Promise<void>, verify = addRow): void {
  withPostgres(title, async () => {
    if (hasFailed) throw new Error('an earlier step has failed');
    hasFailed = true;
    try {
      await operate();
      await verify();
    } catch (error) {
      const { output } = await cluster.host('desk').run('steppe doctor -skip=machine || true; steppe job status app');
      throw new Error(`${String(error)}\n${output}`, { cause: error });
    }
    hasFailed = false;
  });
}

cluster.describe('the rows of a database survive the life of its cluster', () => {
  step('set-up, with two servers that join at once', async () => {
    await cluster.init();
    await connectDesk('s1');
    await onAll(['s2', 's3'], await joinCommand('server'));
    await Promise.all(['store', 'front'].map(joinClient));
    for (const [name, text] of Object.entries({ volume: VOLUME, db: DATABASE_JOB, app: APP_JOB })) {
      await on('desk', `cat > ${name}.hcl <<'EOF'\n${text}\nEOF`);
    }
    for (const job of ['db', 'app']) await setPassword(job, 'first');
    await on('desk', 'steppe volume create volume.hcl');
    for (const job of ['db', 'app']) {
      await on('desk', `steppe job run -detach ${job}.hcl`);
      await waitFor(`job status ${job}`, /completed successfully/);
    }
  });

  step('a bad release', async () => {
    await refused(
      'desk',
      `sed 's/attempts = 30/attempts = 0/; s/auto_revert/progress_deadline = "0"\\n&/; s/createServer/typo/' app.hcl | steppe job run -`,
    );
  });

  step('a wrong password, then a new password, cluster key and root key', async () => {
    await setPassword('app', 'second');
    await waitFor('job status app', /password authentication failed/);
    await setPassword('db', 'second');
    await steppe('operator gossip keyring rotate $(steppe operator gossip keyring generate)');
    await steppe('operator root keyring rotate -now -full');
  });

  step('a colleague, and requests between the agents', async () => {
    await steppe(`acl policy apply agents - <<< 'agent { policy = "read" }'`);
    await steppe('connection export -policy=agents -ttl=1h /run/shared/colleague.json');
    const colleague = 'env HOME=/root/colleague steppe';
    await on('desk', `${colleague} connection import /run/shared/colleague.json`);
    expect(await refused('desk', `${colleague} job status app`)).toContain('Permission denied');
    const targets = { store: `node_id=${await nodeId('store')}`, s3: 'server_id=s3.global' };
    const { SecretID } = JSON.parse(await on('desk', `${colleague} operator api /v1/acl/token/self`));
    for (const from of ['s2', 'front']) {
      for (const [name, target] of Object.entries(targets)) {
        const reply = await on(from, `steppe operator api -token=${SecretID} '/v1/agent/self?${target}'`);
        expect(JSON.parse(reply).config.NodeName).toBe(name);
      }
    }
  });

  step('a change of the CA', async () => {
    const before = await joinCommand('server');
    await on('desk', 'steppe tls ca rotate');
    await refused('s4', before);
  });

  step('a drain of the node with the volume, across garbage collection', async () => {
    const id = await nodeId('store');
    await steppe(`node drain -enable -yes ${id}`);
    await steppe('system gc');
    await waitFor('job status db', /pgdata.*store/);
    await steppe(`node eligibility -enable ${id}`);
  });

  step('the first server is wiped, and joins again', async () => {
    await expectVoters(3);
    await cluster.cutPower('s1');
    await on('s1', 'rm -r /var/lib/steppe');
    await on('s1', await joinCommand('server'));
    await expectVoters(3);
  });

  step('a client is wiped, and its old node evicted', async () => {
    const id = await nodeId('front');
    await cluster.cutPower('front');
    await on('front', 'rm -r /var/lib/steppe-worker /etc/steppe');
    expect(await steppe(`node evict ${id}`)).toContain('nomad/jobs/app');
    await joinClient('front');
  });

  step('all machines lose power, and two return with new addresses', async () => {
    await cluster.cutPower('s1', 's2', 's3', 'store', 'front');
    await readdress('s3', '10.0.0.33');
    await readdress('front', '10.0.0.36');
    await onAll(['s1', 's2', 's3'], 'steppe start');
    await onAll(['store', 'front'], 'steppe-worker start');
    await expectVoters(3);
  });

  step('a server leaves, and then the quorum is lost with the first one', async () => {
    await on('s3', 'steppe leave');
    await expectVoters(2);
    await cluster.cutPower('s1');
    await waitFor('doctor -skip=machine', /raft recover/);
    await on('s2', 'steppe operator raft recover /var/lib/steppe');
    await expectVoters(1);
  });

  step('both old servers return, and leave again', async () => {
    await onAll(['s1', 's3'], await joinCommand('server'));
    await expectVoters(3);
    for (const name of ['s1', 's3']) await on(name, 'steppe leave');
    await expectVoters(1);
  });

  step('a restore onto a new server', async () => {
    const passphrase = 'env STEPPE_BACKUP_PASSPHRASE="a long passphrase"';
    await on('desk', `${passphrase} steppe backup /run/shared/region.backup`);
    await cluster.cutPower('s2');
    await on('s4', `${passphrase} steppe init -restore=/run/shared/region.backup`);
    await connectDesk('s4');
    await onAll(['store', 'front'], await joinCommand('client'));
  });

  step('the server and a client are off until their certificates have expired', async () => {
    const setTtl = (ttl: string) => edit(`s/certificate_ttl = .*/certificate_ttl = "${ttl}"/`);
    await on('s4', `${setTtl('20s')}; steppe operator api -X PUT /v1/agent/reload; steppe tls cert renew`);
    await steppe(`tls cert renew -node-id=${await nodeId('store')}`);
    await cluster.cutPower('s4', 'store');
    await eventually(() =>
      onAll(
        ['s4', 'store'],
        '{ openssl x509 -checkend 0 -in /var/lib/steppe*/agent-cert.pem || true; } | grep "will expire"',
      ),
    );
    await on('s4', `${setTtl('2160h')}; steppe start`);
    await on('store', 'steppe-worker start');
  });

  step('the node with the volume is uninstalled, and joins again', async () => {
    expect(await on('store', 'steppe-worker leave -uninstall')).toContain('a volume');
    await on('store', await joinCommand('client'));
  });

  step(
    'all machines are uninstalled',
    async () => {
      const findings = await cluster.examine('desk');
      // Jobs stay degraded for some minutes after their restarts.
      expect(findings.filter(({ ID, Severity }) => Severity !== 'info' && !ID.startsWith('jobs'))).toEqual([]);
      for (const name of ['front', 'store']) await on(name, 'steppe-worker leave -uninstall -delete-data');
      await on('s4', 'steppe leave -last-server -uninstall -delete-data');
    },
    // A killed process is listed until the kernel has released it and init has reaped it.
    () =>
      eventually(async () => {
        const leftovers = await onAll(
          ['front', 'store', 's4'],
          'ls /var/lib; ip -o link show type bridge; ps -eo stat,etimes,comm | grep -E "steppe|etcd|postgres" || true',
        );
        expect(leftovers).toEqual(['', '', '']);
      }),
  );
});
