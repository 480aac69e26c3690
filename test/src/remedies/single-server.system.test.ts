// @needs real-time
import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { RemedyCluster } from './remedy-cluster.js';
import { edit, joinAsAdvised, KILL, RESTART, signal } from './server-steps.js';

const cluster = new RemedyCluster('s1', 's2', 's3', 'c1');
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const readApi = async (path: string): Promise<unknown> => JSON.parse(await s1(`steppe operator api '/v1/${path}'`));

const JOB = `job "web" {
  update { max_parallel = 0 }
  group "web" {
    task "web" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["infinity"]
      }
    }
  }
}`;
const UNHEARD_NODES = `nodes?filter=${encodeURIComponent('Unheard == true')}`;
const BY_HAND = `setsid steppe agent -server -bootstrap-expect=2 -data-dir=/var/lib/other -retry-join=10.0.0.12 \
  -encrypt=cg8StVXbQJ0gPvMd9o7yrg== >other.log 2>&1 &`;

cluster.describe('the remedies for a region with one server', () => {
  beforeAll(() => cluster.init('-single'));

  test('a hung agent', () =>
    cluster.cure('machine.agent/hung', {
      stage: () => s1(signal('STOP')),
      alongside: ['region.connection'],
      follow: async ({ run }) => {
        await s1(KILL);
        await run('s1', 'steppe start');
      },
    }));

  test('an init that was interrupted', () =>
    cluster.cure('machine.agent/unfinished', {
      stage: () => s1(`${KILL}; mv /etc/steppe/server-keys/management.token{,.pending}`),
      alongside: ['region.connection'],
      follow: ({ run }) => run('s1', 'steppe init'),
    }));

  test('a full disk', () =>
    cluster.cure('servers.storage/disk', {
      stage: () => s1('mount -o remount,size=200m /var/lib; ! cat /dev/zero >/var/lib/ballast'),
      alongside: ['agents.health', 'servers.backups/failing'],
      follow: () => s1('mount -o remount,size=4g /var/lib; rm /var/lib/ballast'),
    }));

  test('a paused eval broker', () =>
    cluster.cure('servers.schedulers/eval-broker', {
      stage: () => s1('steppe operator scheduler set-config -pause-eval-broker=true'),
      follow: ({ run }) => run('s1', 'set-config'),
    }));

  test('no schedulers', () =>
    cluster.cure('servers.schedulers/schedulers', {
      stage: () => s1(`${edit('s/^server {/&\\n num_schedulers = 0/')}; ${signal('HUP')}`),
      follow: () => s1(`${edit('s/num_schedulers = 0/num_schedulers = 1/')}; ${signal('HUP')}`),
    }));

  test('the only server has lost its data directory', () =>
    cluster.cure('machine.agent/lost-data', {
      stage: () =>
        s1(
          `export STEPPE_BACKUP_PASSPHRASE='a long enough passphrase'; steppe backup all.backup; ${KILL}; rm -r /var/lib/steppe`,
        ),
      alongside: ['region.connection'],
      follow: ({ run }) => run('s1', '-restore', { FILE: 'all.backup' }),
    }));

  test('disabled snapshots', () =>
    cluster.cure('servers.backups/rare', {
      stage: () => s1(`${edit('s/^  state {/&\\n backups { interval = "0s" }/')}; ${RESTART}`),
      follow: async ({ run }) => {
        await s1(`${edit('s/interval = "0s"/interval = "1h"/')}; ${RESTART}`);
        await run('s1', 'snapshot save', { FILE: 'now.snap' });
      },
    }));

  test('snapshots that fail', () => {
    const backups = '/var/lib/steppe/server/backups';
    return cluster.cure('servers.backups/failing', {
      stage: () => s1(`rm -rf ${backups}; touch ${backups}; ${edit('s/interval = "1h"/interval = "5s"/')}; ${RESTART}`),
      alongside: ['agents.health'],
      follow: () => s1(`rm ${backups}; mkdir ${backups}`),
    });
  });

  test('the worker checks a client without a token, and names its own commands', async () => {
    const doctor = 'steppe-worker doctor -skip=machine.disk,machine.cgroups';
    await cluster.join('c1', 'client');
    expect(await cluster.on('c1', doctor)).toMatch(/^OK: [^]*Without a token/);
    await cluster.cure('machine.agent/stopped', {
      seenFrom: 'c1',
      stage: () => cluster.cutPower('c1'),
      alongside: ['region.connection'],
      follow: async ({ run }) => {
        expect(await cluster.host('c1').run(doctor)).toEqual({
          code: 2,
          output: expect.stringContaining('`steppe-worker start`'),
        });
        await run('c1', 'steppe start');
      },
    });
  });

  test('a client that reaches no server', () =>
    cluster.cure('region.leader/no-server', {
      seenFrom: 'c1',
      stage: () => cluster.cutPower('s1'),
      follow: ({ run }) => run('s1', 'steppe start'),
    }));

  test('a client with another address', () =>
    cluster.cure('machine.agent/moved', {
      seenFrom: 'c1',
      stage: async () => {
        await cluster.cutPower('c1');
        await cluster.on(
          'c1',
          'ip -4 address flush eth0; ip address add 10.0.0.99/24 dev eth0; ip route replace default dev eth0',
        );
      },
      alongside: ['region.connection'],
      follow: ({ run }) => run('c1', 'steppe start'),
    }));

  test('a node that has not returned from a power cut is not green, nor are its jobs', async () => {
    await s1(`echo '${JOB}' | steppe job run -detach -`);
    await eventually(async () => expect(await readApi('jobs/health')).toMatchObject([{ Status: 'healthy' }]));
    await cluster.cutPower('s1', 'c1');
    await cluster.cure('nodes.unheard/silent', {
      stage: () => s1('steppe start'),
      alongside: ['jobs.degraded'],
      follow: async ({ run }) => {
        await eventually(async () => expect(await s1('steppe node status')).toContain('unheard'));
        expect(await readApi(UNHEARD_NODES)).toMatchObject([{ Status: 'ready', Unheard: true }]);
        expect(await readApi('jobs/health')).toMatchObject([
          { Status: 'degraded', Reason: expect.stringContaining('not heard') },
        ]);
        await run('c1', 'steppe start');
      },
    });
    expect(await readApi(UNHEARD_NODES)).toEqual([]);
  });

  test('servers that wait for each other', async () => {
    await cluster.cure('region.leader/gathering', {
      seenFrom: 's2',
      stage: () => cluster.on('s2', BY_HAND),
      remaining: ['security.tls', 'security.acl', 'security.state-secret', 'servers.count/even'],
      follow: () => cluster.on('s3', BY_HAND),
    });
    await cluster.cutPower('s2', 's3');
  });

  test('growing to three servers', async () => {
    await cluster.cure('servers.count/single-without-etcd', {
      remaining: ['servers.count/missing'],
      follow: async (advice) => {
        await s1(`${edit('s/bootstrap_expect = 1/bootstrap_expect = 3/')}; ${RESTART}`);
        await joinAsAdvised(cluster, advice, 's2');
      },
    });
    await cluster.cure('servers.count/missing', { follow: (advice) => joinAsAdvised(cluster, advice, 's3') });
  });
});
