// @needs real-time
import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { CsiFixture } from '../csi/fixture.js';
import { reconfigure } from './node-steps.js';
import { RemedyCluster } from './remedy-cluster.js';

const cluster = new RemedyCluster('s1', 'c1');
const s1 = (command: string): Promise<string> => cluster.on('s1', command);
const runJob = (Job: object): Promise<string> =>
  s1(`steppe job run -detach -json - <<'END'\n${JSON.stringify({ Job })}\nEND`);
const createVolume = (id: string): string => `echo 'id = "${id}"
type = "csi"
plugin_id = "dir"
capability {
  access_mode = "single-node-writer"
  attachment_mode = "file-system"
}' | steppe volume create -`;

const OFFLINE = { code: 'INTERNAL', message: 'the array is offline' } as const;

cluster.describe('the remedies for CSI', () => {
  let csi: CsiFixture;
  const runPlugin = (type: 'node' | 'controller', more: object = {}): Promise<string> =>
    runJob(csi.pluginJob({ type, group: { Update: { MaxParallel: 0 } }, ...more }));
  beforeAll(async () => {
    csi = await CsiFixture.create();
    await cluster.init('-single');
    await cluster.join('c1', 'client');
    await cluster.on('c1', reconfigure('$ a plugin "raw_exec" { config { enabled = true } }'));
  });

  test('a plugin that cannot be placed, and is then unhealthy', async () => {
    await cluster.cure('csi.plugins/missing', {
      stage: () => runPlugin('controller', { job: { Type: 'service', Datacenters: ['elsewhere'] } }),
      alongside: ['jobs.blocked'],
      follow: async ({ run }) => {
        expect(await run('s1', 'job status')).toContain('Placement Failure');
        await runPlugin('controller', { job: { Type: 'service' } });
      },
    });
    await cluster.cure('csi.plugins/unhealthy', {
      stage: async () => csi.storage.faults.set('Probe', OFFLINE),
      alongside: ['jobs.failing'],
      follow: async ({ run }) => {
        await eventually(async () => expect(await run('s1', 'alloc status')).toContain(OFFLINE.message));
        csi.storage.faults.delete('Probe');
      },
    });
  });

  test('a volume without a node plugin', async () => {
    await cluster.cure('csi.volumes/no-plugin', {
      stage: () => s1(createVolume('old')),
      follow: ({ run }) => run('s1', 'deregister'),
    });
    expect(csi.storage.volumes.keys()).toEqual(['vol-old']);
    await cluster.cure('csi.volumes/no-plugin', {
      stage: () => s1(createVolume('db')),
      follow: () => runPlugin('node'),
    });
  });

  test('a volume that cannot be attached, for which a job waits', async () => {
    csi.storage.faults.set('ControllerPublishVolume', OFFLINE);
    await cluster.cure('csi.volumes/attaching', {
      stage: () => runJob(csi.writerJob('db')),
      alongside: ['jobs.blocked'],
      follow: async ({ Cause }) => {
        expect(Cause).toContain(OFFLINE.message);
        const printed = await eventually(async () => {
          const text = await s1('steppe job status db');
          expect(text).toMatch(/Waiting for CSI volume.*offline/);
          return text;
        });
        expect(await s1(/steppe volume status .*/.exec(printed)?.[0] ?? '')).toContain(OFFLINE.message);
        csi.storage.faults.delete('ControllerPublishVolume');
      },
    });
    await eventually(() => expect(csi.counts('db')).not.toEqual([]));
  });

  test('a volume without a controller', () =>
    cluster.cure('csi.volumes/no-controller', {
      stage: () => s1('steppe job stop -detach plugin-controller'),
      follow: async () => {
        const { length } = csi.counts('db');
        await eventually(() => expect(csi.counts('db').length).toBeGreaterThan(length));
        await s1('steppe job start -detach plugin-controller');
      },
    }));

  test('a volume that cannot be unmounted', async () => {
    csi.storage.faults.set('NodeUnpublishVolume', OFFLINE);
    await cluster.cure('csi.volumes/detaching', {
      stage: () => s1('steppe job stop -detach db'),
      follow: async () => {
        await eventually(async () => expect(JSON.stringify(await cluster.examine())).toContain(OFFLINE.message));
        csi.storage.faults.delete('NodeUnpublishVolume');
      },
    });
    expect(csi.storage.attachments.keys()).toEqual([]);
  });

  test('a deletion that has timed out', async () => {
    await cluster.cure('csi.volumes/deleting', {
      stage: async () => {
        csi.storage.faults.set('DeleteVolume', { code: 'DEADLINE_EXCEEDED', message: 'slow' });
        await expect(s1('steppe volume delete db')).rejects.toThrow('slow');
        csi.storage.faults.delete('DeleteVolume');
      },
      follow: ({ run }) => run('s1', 'delete'),
    });
    expect(csi.storage.volumes.keys()).toEqual(['vol-old']);
  });
});
