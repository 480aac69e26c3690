// @needs real-time
import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { RemedyCluster } from './remedy-cluster.js';
import { edit, joinAsAdvised, KILL, RESTART } from './server-steps.js';

const SERVERS = ['s1', 's2', 's3'] as const;
const cluster = new RemedyCluster(...SERVERS);
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const onEach = (names: readonly string[], command: string): Promise<unknown> =>
  Promise.all(names.map((name) => cluster.on(name, command)));

const awaitThreeVoters = (): Promise<void> =>
  eventually(async () => expect(await s1('steppe operator autopilot health')).toContain('FailureTolerance: 1'));
const stabilize = (time: string): Promise<string> =>
  s1(`steppe operator autopilot set-config -server-stabilization-time=${time}`);
/** Unlike `steppe start`, this does not wait for a healthy server. */
const SPAWN =
  'setsid steppe agent -config=/etc/steppe/server.hcl >>/var/lib/steppe/agent.log 2>&1 & echo $! >/var/lib/steppe/agent.pid';
const PASSPHRASE = "export STEPPE_BACKUP_PASSPHRASE='a long enough passphrase'";
const DAMAGE = 'rm -r /var/lib/steppe/server/etcd/data/member/wal';
const ETCD_RULES = ['sport', 'dport'].map((side) => `ipproto tcp ${side} 4649 prohibit`);
const CLOSE_ETCD_PORT = ETCD_RULES.map((rule) => `ip rule add ${rule}`).join('; ');
const OPEN_ETCD_PORT = ETCD_RULES.map((rule) => `ip rule del ${rule}`).join('; ');

cluster.describe('the remedies for servers that run etcd', () => {
  beforeAll(async () => {
    await cluster.init();
    await stabilize('1s');
  });

  test('an etcd that is full', () =>
    cluster.cure('servers.storage/quota', {
      stage: async () => {
        await s1(
          'for i in 1 2 3 4; do steppe var put ballast/$i data=$(head -c 45000 /dev/urandom | base64 -w0) >/dev/null; done',
        );
        await s1(`${edit('s/^    etcd {/&\\n quota = "256KiB"\\n compact_after = "10s"/')}; ${KILL}; ${SPAWN}`);
      },
      alongside: ['region.leader/no-storage'],
      follow: async ({ run }) => {
        await s1(`${edit('s/256KiB/1GiB/')}; ${RESTART}`);
        await run('s1', 'system gc');
      },
    }));

  test('damaged etcd data on the only server', () =>
    cluster.cure('region.leader/damaged', {
      stage: async () => {
        await s1(`${PASSPHRASE}; steppe backup all.backup`);
        await cluster.cutPower('s1');
        await s1(`${PASSPHRASE}; ${DAMAGE}; ${SPAWN}`);
      },
      follow: ({ run }) => run('s1', '-restore', { FILE: 'all.backup' }),
    }));

  test('one server, then two, then a third without a vote', async () => {
    await cluster.cure('servers.count/single', {
      remaining: ['servers.count/even'],
      follow: (advice) => joinAsAdvised(cluster, advice, 's2'),
    });
    await stabilize('1h');
    let joining: Promise<void> | undefined;
    await cluster.cure('servers.count/even', {
      remaining: ['servers.count/no-vote'],
      // The command may wait for the vote.
      follow: async (advice) => void (joining = joinAsAdvised(cluster, advice, 's3')),
    });
    await cluster.cure('servers.count/no-vote', {
      follow: async ({ run }) => {
        expect(await run('s1', 'get-config')).toContain('ServerStabilizationTime = 1h');
        await stabilize('1s');
        await joining;
      },
    });
  });

  test('a stopped server', () =>
    cluster.cure('servers.health/stopped', {
      stage: () => cluster.cutPower('s3'),
      follow: ({ run }) => run('s3', 'steppe start'),
    }));

  test('a server that has replaced its damaged etcd data', () =>
    cluster.cure('servers.storage/replaced', {
      stage: async () => {
        await awaitThreeVoters();
        await cluster.cutPower('s3');
        await cluster.on('s3', `${DAMAGE}; steppe start`);
      },
      follow: () => cluster.on('s3', 'rm -r /var/lib/steppe/server/etcd/data.damaged'),
    }));

  test('a server that was off during a rotation of the CA', () =>
    cluster.cure('servers.health/untrusted', {
      stage: async () => {
        await awaitThreeVoters();
        await cluster.cutPower('s3');
        await eventually(() => s1('steppe tls ca rotate -force'));
        await cluster.on(
          's3',
          'steppe start >started 2>&1 & until grep -qs Waiting started; do sleep 0.1; done; kill $!',
        );
      },
      follow: (advice) => joinAsAdvised(cluster, advice, 's3'),
    }));

  test('a server that still runs after an interrupted leave', () =>
    cluster.cure('machine.agent/left', {
      seenFrom: 's3',
      stage: async () => {
        await awaitThreeVoters();
        const request = JSON.stringify({ id: 'interrupted', isDryRun: false, deadlineMs: 0 });
        await cluster.on('s3', `cd /var/lib/steppe/server; echo '${request}' > new; mv new leave-request.json; cd`);
        await eventually(() => cluster.on('s3', 'curl -sk https://10.0.0.13:4646/v1/agent/health | grep "has left"'));
      },
      alongside: ['servers.count/even', 'agents.health'],
      follow: ({ run }) => run('s3', 'steppe start'),
    }));

  test('a stopped majority, whose etcd members still vote', () =>
    cluster.cure('servers.health/needed', {
      stage: () => onEach(['s2', 's3'], KILL),
      alongside: ['servers.health/stopped'],
      follow: ({ run }) => Promise.all(['s2', 's3'].map((name) => run(name, 'steppe start'))),
    }));

  test('a closed etcd port on one server', () =>
    cluster.cure('servers.health/lagging', {
      stage: () => cluster.on('s3', CLOSE_ETCD_PORT),
      alongside: ['servers.storage/etcd', 'agents.health'],
      follow: () =>
        cluster.cure('servers.storage/etcd', {
          alongside: ['servers.health/lagging', 'agents.health'],
          follow: async ({ run }) => {
            expect(await run('s1', 'steppe monitor')).toContain('etcd');
            await cluster.on('s3', OPEN_ETCD_PORT);
          },
        }),
    }));

  test('a closed etcd port on a majority is no reason to recover', () =>
    cluster.cure('region.leader/no-storage', {
      stage: () => onEach(['s2', 's3'], CLOSE_ETCD_PORT),
      follow: () => onEach(['s2', 's3'], OPEN_ETCD_PORT),
    }));

  test('a server that has lost its data directory', () =>
    cluster.cure('machine.agent/lost-data', {
      seenFrom: 's3',
      stage: async () => {
        await cluster.cutPower('s3');
        await cluster.on('s3', 'rm -r /var/lib/steppe');
      },
      alongside: ['region.connection'],
      follow: (advice) => joinAsAdvised(cluster, advice, 's3'),
    }));

  test('a server that is gone for good', () =>
    cluster.cure('servers.health/stopped', {
      stage: async () => {
        await awaitThreeVoters();
        await cluster.cutPower('s3');
      },
      remaining: ['servers.count/even'],
      follow: ({ run }) => run('s1', 'force-leave'),
    }));

  test('a cleared server that knows no other is not sent to recover the region', () =>
    cluster.cure('region.leader/unjoined', {
      seenFrom: 's3',
      stage: async () => {
        await cluster.on(
          's3',
          `rm -r /var/lib/steppe/server; ${edit('/server_join {/,/}/d')}
          ${SPAWN}`,
        );
      },
      follow: async (advice) => {
        await cluster.on('s3', KILL);
        await joinAsAdvised(cluster, advice, 's3');
      },
    }));

  test('a server that does not return from a power cut keeps its name', () =>
    cluster.cure('servers.health/absent', {
      stage: async () => {
        await awaitThreeVoters();
        await cluster.cutPower(...SERVERS);
        await onEach(['s1', 's2'], 'steppe start');
      },
      remaining: ['servers.count/even'],
      follow: async ({ Subject, Cause, run }) => {
        expect([Subject, Cause]).toEqual(['server s3.global', expect.stringContaining('10.0.0.13:4647')]);
        await run('s1', 'remove-peer');
      },
    }));

  test('a lost quorum, also after the dead voter was forced to leave', () =>
    cluster.cure('region.leader/lost-quorum', {
      stage: async () => {
        await cluster.cutPower('s2');
        await eventually(async () =>
          expect((await cluster.host('s1').run('steppe server members')).output).toContain('failed'),
        );
        await s1('steppe server force-leave s2.global');
      },
      follow: async ({ Cause, run }) => {
        expect(Cause).toContain('1 of 2 voters are alive, and 2 are needed. Failed: s2.global');
        await run('s1', 'raft recover');
      },
    }));

  test('two servers, of which one leaves', () =>
    cluster.cure('servers.count/even', {
      stage: () => cluster.join('s2', 'server'),
      follow: async ({ run }) => {
        await run('s2', 'steppe leave');
        await cluster.cutPower('s2');
      },
    }));
});
