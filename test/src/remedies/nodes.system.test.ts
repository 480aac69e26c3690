// @needs real-time
import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { holdDefaultCgroupParent } from '../e2e/cgroup-parent.js';
import { FILL_DISK, FREE_DISK, initImpatient, reconfigure, startDrain, submit, WORKER_DATA } from './node-steps.js';
import { RemedyCluster, type Advice } from './remedy-cluster.js';
import { edit, joinAsAdvised, RESTART } from './server-steps.js';

const cluster = new RemedyCluster('s1', 'c1');
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const c1 = (command: string): Promise<string> => cluster.on('c1', command);

/** Tells a version like Vault and like a container engine, unless the file `broken` exists. */
const START_MOCK = `setsid node -e 'http.createServer(({ url }, response) => {
  response.writeHead(fs.existsSync("broken") ? 500 : 200, { "api-version": "1.43", "content-type": "application/json" });
  response.end(JSON.stringify(/networks|json/.test(url) ? [] : { version: "1.20.0", Version: "24.0.0", ApiVersion: "1.43" }));
}).listen(8200, "127.0.0.1")' >mock.log 2>&1 &`;
const ADD_VAULT = '$a vault { enabled = true, address = "http://127.0.0.1:8200" }';
const REMOVE_VAULT = '/^vault/d';

async function returnAsNewNode({ run }: Advice): Promise<void> {
  await run('c1', 'leave');
  expect(await c1('ls -A ~/.config/steppe')).toBe('');
  await run('c1', 'join', cluster.joinValues(await s1('steppe join-token create -role=client')));
}
const EVICT = 'steppe node evict $(steppe node status -quiet)';

cluster.describe('the remedies for nodes', () => {
  holdDefaultCgroupParent();
  beforeAll(() => initImpatient(cluster));

  test('no nodes', () => cluster.cure('nodes.down/none', { follow: (advice) => joinAsAdvised(cluster, advice, 'c1') }));

  test('an evicted machine', () =>
    cluster.cure('region.leader/evicted', {
      seenFrom: 'c1',
      stage: () => s1(EVICT),
      follow: async (advice) => {
        const command = '`steppe-worker leave -role=client -force -delete-data`';
        await expect(cluster.join('c1', 'client')).rejects.toThrow(command);
        await expect(c1(reconfigure(''))).rejects.toThrow(command);
        await returnAsNewNode(advice);
      },
    }));

  test('an evicted machine that was uninstalled', () =>
    cluster.cure('machine.agent/evicted', {
      seenFrom: 'c1',
      stage: async () => {
        await s1(EVICT);
        expect(await c1('steppe-worker leave && steppe-worker leave -uninstall')).not.toContain(
          'brings this machine back',
        );
      },
      follow: returnAsNewNode,
    }));

  test('a machine that has left', () =>
    cluster.cure('machine.agent/left', {
      seenFrom: 'c1',
      stage: () => c1('steppe-worker leave'),
      follow: ({ run }) => run('c1', 'start'),
    }));

  test('a stopped agent', () =>
    cluster.cure('nodes.down/stopped', {
      stage: () => cluster.cutPower('c1'),
      follow: async ({ run }) => {
        await expect(run('c1', 'doctor')).rejects.toThrow('`steppe-worker start`');
        await run('c1', 'start');
      },
    }));

  test('a wiped machine that has joined again', () =>
    cluster.cure('nodes.down/replaced', {
      stage: async () => {
        await cluster.cutPower('c1');
        await c1(`rm -r ${WORKER_DATA}`);
        await cluster.join('c1', 'client');
      },
      follow: async ({ run }) => {
        await run('s1', 'evict');
        // The successor keeps its access.
        await c1(reconfigure(''));
      },
    }));

  test('a drain', async () => {
    await cluster.cure('nodes.draining/draining', {
      stage: () => s1(startDrain('c1')),
      follow: ({ run }) => run('s1', 'drain'),
    });
    await s1('steppe job stop -detach work');
  });

  test('an ineligible node', () =>
    cluster.cure('nodes.draining/ineligible', {
      stage: () => s1('steppe node eligibility -disable c1'),
      follow: ({ run }) => run('s1', 'eligibility'),
    }));

  test('disk pressure, which is not an empty pool', () =>
    cluster.cure('nodes.resources/pressure', {
      stage: () => c1(FILL_DISK),
      alongside: ['agents.health'],
      follow: async ({ run }) => {
        expect(await run('s1', 'node status')).toContain('Disk pressure');
        await s1(submit('new', 'true'));
        await eventually(async () => expect(await s1('steppe job status new')).toMatch(/Cause: .*disk pressure/));
        expect(await s1('steppe job status new; steppe job stop -detach new')).not.toContain('No nodes in node pool');
        await c1(FREE_DISK);
      },
    }));

  test('a job that has failed because of its node', async () => {
    const group = 'restart { attempts = 0 }\nreschedule {\nattempts = 0\nunlimited = false\n}';
    await cluster.cure('jobs.failing', {
      stage: () => s1(submit('tool', '/usr/local/bin/tool', { group })),
      follow: async ({ run }) => {
        await c1('cp /bin/true /usr/local/bin/tool');
        await run('s1', '-force-reschedule');
      },
    });
    await s1('steppe job stop -detach tool');
  });

  test('a reservation that leaves nothing', () =>
    cluster.cure('nodes.resources/initializing', {
      // The start waits in vain for a ready node.
      stage: () =>
        c1(`${reconfigure('s/^client {/&\\n reserved { memory = 100000000 }/')} >start.log 2>&1 & STARTER=$!`),
      alongside: ['agents.health'],
      follow: async ({ run }) => {
        await eventually(async () => expect(await run('s1', 'node status')).toContain('no memory'));
        await c1(`kill $STARTER || true; ${reconfigure('/reserved {/d')}`);
      },
    }));

  test('a disabled fingerprinter', () =>
    cluster.cure('nodes.resources/exhausted', {
      stage: () => c1(reconfigure('s/^client {/&\\n options = { "fingerprint.denylist" = "memory" }/')),
      alongside: ['agents.health'],
      follow: () => c1(reconfigure('/fingerprint.denylist/d')),
    }));

  test('Vault at a wrong address, and only on some agents', async () => {
    await c1(START_MOCK);
    await cluster.cure('nodes.vault/unreachable', {
      stage: () => c1(reconfigure(ADD_VAULT.replace('8200', '8201'))),
      alongside: ['agents.health'],
      remaining: ['nodes.vault/server'],
      follow: () => c1(reconfigure('s/:8201/:8200/')),
    });
    await cluster.cure('nodes.vault/server', { follow: () => s1(`${edit(ADD_VAULT)}; ${RESTART}`) });
    await cluster.cure('nodes.vault/clients', {
      stage: () => c1(reconfigure(REMOVE_VAULT)),
      follow: () => c1(reconfigure(ADD_VAULT)),
    });
  });

  test('a container engine that fails', () =>
    cluster.cure('nodes.drivers/unhealthy', {
      stage: async () => {
        await c1(reconfigure('$a plugin "docker" { config { endpoint = "tcp://127.0.0.1:8200" } }'));
        await eventually(async () => expect(await s1('steppe node status c1')).toMatch(/Driver Status.*docker/));
        await c1('touch broken');
      },
      alongside: ['agents.health'],
      follow: () => c1('rm broken'),
    }));

  test('a node that has left', () =>
    cluster.cure('nodes.down/left', {
      stage: () => c1('steppe-worker leave'),
      follow: ({ run }) => run('s1', 'evict'),
    }));
});
