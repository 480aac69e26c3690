// @needs real-time
import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { holdDefaultCgroupParent } from '../e2e/cgroup-parent.js';
import { initImpatient, submit, WORKER_DATA } from './node-steps.js';
import { RemedyCluster } from './remedy-cluster.js';
import { KILL, signal } from './server-steps.js';

const cluster = new RemedyCluster('s1', 'c1', 'c2');
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const c1 = (command: string): Promise<string> => cluster.on('c1', command);
const c2 = (command: string): Promise<string> => cluster.on('c2', command);

const TASKS = 'pgrep -c -u nobody -x sleep || true';
const ROWS = `cat ${WORKER_DATA}/alloc/*/alloc/data/rows 2>/dev/null || true`;
const signalClient = (name: string) => c1(signal(name).replace('/var/lib/steppe', WORKER_DATA));

async function runDatabase(): Promise<void> {
  await s1(submit('db', 'echo rows >/alloc/data/rows'));
  await eventually(async () => expect([await c1(ROWS), await c1(TASKS)]).toEqual(['rows', '1']));
}

cluster.describe('the remedies for copied disks', () => {
  holdDefaultCgroupParent();
  beforeAll(async () => {
    await initImpatient(cluster);
    await cluster.join('c1', 'client');
  });

  test('a job that is purged while its node is away needs none', async () => {
    await runDatabase();
    await signalClient('STOP');
    await s1(`steppe job stop -purge -detach db; ${KILL}; steppe start; ${KILL}; steppe start`);
    await signalClient('CONT');
    await eventually(async () => expect([await c1(ROWS), await c1(TASKS)]).toEqual(['', '0']));
  });

  test('a server whose disk was rolled back, and has written more since', () =>
    cluster.cure('nodes.disks/kept', {
      stage: async () => {
        await s1(`${KILL}; cp -a /var/lib/steppe/server ~/copy; steppe start`);
        await runDatabase();
        await signalClient('STOP');
        await s1(`${KILL}; rm -r /var/lib/steppe/server; mv ~/copy /var/lib/steppe/server; steppe start`);
        await s1(
          `for n in {1..12}; do steppe var put v$n a=b; done; ${submit('other', 'true')}; steppe job stop -purge other`,
        );
        await signalClient('CONT');
        await eventually(async () => expect(await s1('steppe node status c1')).toContain('have lost changes'));
        expect([await c1(ROWS), await c1(TASKS)]).toEqual(['rows', '1']);
        await s1('steppe node accept-region -all');
      },
      follow: async ({ run }) => {
        await eventually(async () => expect([await c1(ROWS), await c1(TASKS)]).toEqual(['rows', '0']));
        await run('s1', 'client/gc');
        expect(await c1(ROWS)).toBe('');
      },
    }));

  test('a copy of a client', () =>
    cluster.cure('nodes.disks/copied', {
      stage: async () => {
        // Before there is a task, because the machines share their cgroups.
        await c1(`tar -C / -cf /run/shared/disk.tar --exclude=agent.log etc/steppe .${WORKER_DATA}`);
        await expect(c2('tar -C / -xf /run/shared/disk.tar; steppe-worker start')).rejects.toThrow('join -new-machine');
        await runDatabase();
        expect([await c2(TASKS), await s1('steppe alloc fs -job db alloc/data/rows')]).toEqual(['0', 'rows']);
        await expect(c2('steppe-worker leave')).rejects.toThrow('another machine runs as this node');
        await expect(cluster.join('c1', 'client', '-new-machine')).rejects.toThrow('works as the client c1');
        await expect(cluster.join('c2', 'client', '-new-machine -name=c1')).rejects.toThrow('Nothing was changed');
        expect(await c2('ls /etc/steppe')).not.toContain('.old-');
      },
      follow: async ({ run }) => {
        await run('c2', 'new-machine', cluster.joinValues(await s1('steppe join-token create -role=client')));
        expect((await s1('steppe node status')).match(/ eligible +ready/g)).toHaveLength(2);
        expect([await c1(TASKS), await c2(TASKS)]).toEqual(['1', '0']);
      },
    }));
});
