// @needs real-time
import { afterEach, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { FILL_DISK, FREE_DISK, initImpatient, reconfigure, startDrain, submit, WORKER_DATA } from './node-steps.js';
import { RemedyCluster, type Advice } from './remedy-cluster.js';

const cluster = new RemedyCluster('s1', 'c1', 'c2');
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const c1 = (command: string): Promise<string> => cluster.on('c1', command);

/** A database that fails on an empty volume. */
const submitDatabase = ({ source = 'pgdata', job = '' } = {}): string =>
  submit('db', 'cat /data/rows', {
    job: `update { min_healthy_time = "1s" }\n${job}`,
    group: `volume "data" {\ntype = "host"\nsource = "${source}"\nsticky = ${source === 'pgdata'}\n}`,
    task: 'volume_mount {\nvolume = "data"\ndestination = "/data"\n}',
  });
const writeVolume = (node: string, more = ''): string => `cat >volume.hcl <<END
name = "pgdata"
type = "host"
node_id = "$(steppe node status -quiet -filter 'Name == "${node}"')"
${more}
END
`;
const CREATE = 'steppe volume create volume.hcl';
const RESTORE = 'mkdir -p /var/lib/restored; echo 42 >/var/lib/restored/rows';
const ADD_STATIC = reconfigure('s|^client {|&\\n host_volume "files" { path = "/var/lib/restored" }|');

const expectRows = (): Promise<void> =>
  eventually(async () => {
    expect(JSON.parse(await s1('steppe operator api /v1/job/db/health'))).toMatchObject({ Status: 'healthy' });
    expect(await s1('steppe alloc exec -i=false -job db cat /data/rows')).toBe('42');
  });

async function expectCause({ Cause, Severity }: Advice, status: string): Promise<void> {
  const cause = `Host volume "pgdata" is on a node that is ${status}: "c1"`;
  expect([Severity, Cause]).toEqual(['critical', expect.stringContaining(cause)]);
  const printed = await s1('steppe job status db');
  expect(printed).toContain(`Cause: ${cause}`);
  expect(printed).not.toContain('does not exist');
}

cluster.describe('the remedies for a database whose volume is on a node', () => {
  beforeAll(async () => {
    await initImpatient(cluster);
    for (const name of ['c1', 'c2']) await cluster.join(name, 'client');
    await s1(writeVolume('c1', 'parameters { mode = "0755" }') + CREATE);
    await c1(`(cd ${WORKER_DATA}/host_volumes/*/; echo 42 >rows)`);
    await s1(submitDatabase());
    await expectRows();
  });
  afterEach(expectRows);

  test('that is draining', async () => {
    await cluster.cure('jobs.volumes/draining', {
      stage: () => s1(startDrain('c1')),
      alongside: ['nodes.draining'],
      follow: async (advice) => {
        await expectCause(advice, 'draining');
        await advice.run('s1', 'drain');
      },
    });
    await s1('steppe job stop -detach work');
  });

  test('that was drained, switched off and collected', async () => {
    await s1('steppe node drain -enable -yes c1; steppe job status db');
    await cluster.cure('jobs.volumes/stopped', {
      stage: () => cluster.cutPower('c1'),
      alongside: ['nodes.down'],
      remaining: ['jobs.volumes/ineligible'],
      follow: async (advice) => {
        await expectCause(advice, 'down');
        await s1('steppe system gc');
        await eventually(async () => expect(await s1('steppe job status db')).toContain('garbage-collected: "c1"'));
        const created = await s1(writeVolume('c2') + CREATE);
        expect(created).toMatch(/Warning: .*"c1".*The new volume is empty/);
        await s1(`steppe volume delete ${/with ID (\S+)/.exec(created)?.[1]}`);
        await advice.run('c1', 'start');
      },
    });
    await cluster.cure('jobs.volumes/ineligible', { follow: ({ run }) => run('s1', 'eligibility') });
  });

  test('that has left', () =>
    cluster.cure('jobs.volumes/left', {
      stage: async () => {
        await c1('steppe-worker leave');
        // The node is still ready at first.
        const kinds = (await cluster.examine()).map(({ Kind }) => Kind);
        expect(kinds.filter((kind) => kind === 'ineligible' || kind === 'silent')).toEqual([]);
      },
      follow: ({ run }) => run('c1', 'start'),
    }));

  test('that has lost its directory', async () => {
    const volumes = `${WORKER_DATA}/host_volumes`;
    const lose = `mv ${volumes} ${volumes}.away`;
    const restore = `rm -rf ${volumes}; mv ${volumes}.away ${volumes}`;
    await cluster.cure('nodes.disks/missing-volume', {
      stage: async () => {
        await c1(`${lose}; ${reconfigure('')}`);
        expect(await c1(`ls ${WORKER_DATA}`)).not.toMatch(/^host_volumes$/m);
      },
      follow: () => c1(restore),
    });
  });

  test('that holds it for a restore', async () => {
    const [{ ID, NodeID }] = JSON.parse(await s1("steppe operator api '/v1/volumes?type=host'"));
    await cluster.cure('nodes.disks/held-volume', {
      stage: () => s1(`steppe operator api -X PUT '/v1/client/volume/pgdata/hold?node_id=${NodeID}&volume_id=${ID}'`),
      follow: ({ run }) => run('s1', 'cancel', { JOB: 'db' }),
    });
  });

  test('that is under disk pressure', () =>
    cluster.cure('jobs.volumes/unready', {
      stage: async () => {
        await c1(FILL_DISK);
        await eventually(async () => expect(await s1('steppe node status c1')).toContain('Disk pressure'));
        await s1(`steppe job stop -detach db; ${submitDatabase()}`);
      },
      alongside: ['nodes.resources/pressure', 'agents.health'],
      follow: async (advice) => {
        await expectCause(advice, 'under disk pressure');
        await c1(FREE_DISK);
      },
    }));

  test('that is in another pool', () => {
    const elsewhere = submitDatabase({ job: 'node_pool = "other"' });
    return cluster.cure('jobs.volumes/excluded', {
      stage: () =>
        s1(`echo 'node_pool "other" {}' | steppe node pool apply -; steppe job stop -detach db; ${elsewhere}`),
      follow: async (advice) => {
        await expectCause(advice, 'in another node pool');
        expect(await s1(`${elsewhere.replace('run -detach', 'plan')} || true`)).toContain('another node pool: "c1"');
        const [, pool] = /Node Pool += (\S+)/.exec(await advice.run('s1', 'node status')) ?? [];
        await s1(submitDatabase({ job: `node_pool = "${pool}"` }));
      },
    });
  });

  test('that is gone for good', async () => {
    await cluster.cure('jobs.volumes/stopped', {
      stage: () => cluster.cutPower('c1'),
      alongside: ['nodes.down'],
      remaining: ['jobs.volumes/lost-dynamic'],
      follow: ({ run }) => run('s1', 'evict'),
    });
    await cluster.cure('jobs.volumes/lost-dynamic', {
      follow: async ({ run }) => {
        await cluster.on('c2', RESTORE);
        await s1(writeVolume('c2', 'host_path = "/var/lib/restored"'));
        await run('s1', 'register', { FILE: 'volume.hcl' });
        await run('s1', 'delete');
      },
    });
  });

  test('that was wiped, with the volume in its configuration', () =>
    cluster.cure('jobs.volumes/lost-static', {
      stage: async () => {
        await cluster.on('c2', ADD_STATIC);
        await s1(submitDatabase({ source: 'files' }));
        await expectRows();
        await cluster.cutPower('c2');
        await cluster.on('c2', `rm -r ${WORKER_DATA} /etc/steppe /var/lib/restored`);
        await eventually(async () => expect(await s1('steppe node status')).toContain('down'));
        await cluster.join('c2', 'client');
      },
      remaining: ['nodes.down/replaced'],
      follow: () => cluster.on('c2', `${RESTORE}; ${ADD_STATIC}`),
    }));
});
