import { eventually } from '@steppe/testing';
import { ok } from 'node:assert/strict';
import { CsiFixture } from '../csi/fixture.js';
import { driven, type Activities } from './activity.js';
import { collectJob } from './jobs.js';
import type { ProbedRegion } from './probed-region.js';

/** CSI volumes, from their creation through a task to their deletion. */
export async function startVolumes(region: ProbedRegion, copies: number): Promise<Activities> {
  const { server } = region;
  const csi = await CsiFixture.create();
  await server.json('PUT', '/v1/jobs', { Job: csi.pluginJob() });
  return {
    'CSI volumes': driven(async (serial) => {
      const id = `data-${serial}-job`;
      const RequestedCapabilities = [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }];
      await server.json('PUT', `/v1/volume/csi/${id}/create`, {
        Volumes: [{ ID: id, PluginID: 'dir', RequestedCapabilities }],
      });
      await server.json('PUT', '/v1/jobs', { Job: csi.writerJob(id) });
      const { allocId } = await eventually(() => {
        const [first] = csi.counts(id);
        ok(first, `${id} has not written yet`);
        return first;
      });
      await server.json('DELETE', `/v1/job/${id}`);
      await collectJob(region, id, allocId);
      await eventually(() => server.json('DELETE', `/v1/volume/csi/${id}/delete`));
    }, copies),
  };
}
