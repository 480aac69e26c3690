// Jobs for which a node keeps records, from 0.3.0 on: with an upload, with shipped output, with CSI volumes, and in a CNI network.
import { eventually, jobSpec, writeFiles } from '@steppe/testing';
import { chmodSync, rmSync } from 'node:fs';
import { CsiFixture } from '../csi/fixture.js';
import { OtlpReceiver } from '../otlp/otlp-receiver.js';
import { isSince } from './releases.js';
import type { SecureRegion } from './secure-region.js';
import { job, lasting } from './workload.js';

export const UPLOADED = 'the content of the upload\n';
export const CNI_ADDRESS = '198.51.100.7';
export const CSI_SECRETS = { password: 'for-the-volume' };
export const OTLP_PORT = 4318;

/** Logs its calls, and changes no network. */
const CNI_PLUGIN = `#!/bin/sh
[ -n "$CNI_COMMAND" ] || exit 0
echo "$CNI_COMMAND $CNI_ARGS $(cat)" >>"\${0%/*}/calls"
[ "$CNI_COMMAND" != ADD ] || echo '{"cniVersion":"1.0.0","ips":[{"address":"${CNI_ADDRESS}/24"}]}'
`;

const SMALL = { Resources: { CPU: 20, MemoryMB: 32 } };

/** Installs the CNI network. @returns the worker's settings */
export function prepareNode(region: SecureRegion): string {
  writeFiles(region.path('cni'), {
    'bin/logged': CNI_PLUGIN,
    'lab.conflist': JSON.stringify({ cniVersion: '1.0.0', name: 'lab', plugins: [{ type: 'logged' }] }),
  });
  chmodSync(region.path('cni/bin/logged'), 0o755);
  return `client {
  cni_path = "${region.path('cni/bin')}"
  cni_config_dir = "${region.path('cni')}"
  meta { storage = "${region.path('storage')}" }
}
otlp { endpoint = "http://${region.hosts.vault}:${OTLP_PORT}" agent_log_level = "OFF" }
`;
}

export async function populateNode(region: SecureRegion): Promise<void> {
  const receiver = new OtlpReceiver();
  await receiver.start({ host: region.hosts.vault, port: OTLP_PORT });
  await useCsiVolumes(region);
  const Networks = [{ Mode: 'cni/lab', CNI: { Args: { TEAM: 'stored' } } }];
  await region.request('/v1/jobs', { Job: jobSpec('networked', { group: { Networks }, task: SMALL }) });
  await region.waitForJob('networked');
  rmSync(region.path('cni/bin/calls'));
  await uploadFile(region);
  await shipFirstLine(region, receiver);
}

/** The volume `used` stays mounted. The allocation of `left` has ended, but the plugin refuses to unmount it. */
async function useCsiVolumes(region: SecureRegion): Promise<void> {
  const { api } = region;
  const csi = await CsiFixture.create(region.path('storage'));
  // The stored job must not name a directory, because the tests move it.
  const Config = { command: 'node', args: ['${meta.storage}/plugin.mjs', '${meta.storage}', '{"node":"worker"}'] };
  await api.put('/v1/jobs', { Job: csi.pluginJob({ task: { Config } }) });
  await csi.waitForPlugin(api, 1);
  const task = { ...SMALL, Config: { command: '/bin/sh', args: ['-c', 'cat /data/content; exec sleep 3600'] } };
  // The attachment of such a group names its holder.
  const group = isSince(region.release, '9ace4ac8') ? { Disconnect: { Replace: false } } : {};
  for (const volume of ['used', 'left']) {
    await csi.createVolume(api, volume, { Secrets: CSI_SECRETS });
    writeFiles(csi.storage.dataOf(`vol-${volume}`), { content: 'stored\n' });
    await api.put('/v1/jobs', { Job: csi.writerJob(volume, { group, task }) });
    await region.waitForJob(volume);
  }
  csi.storage.faults.set('NodeUnpublishVolume', { code: 'UNAVAILABLE', message: 'the storage is busy' });
  await api.json('/v1/job/left', { method: 'DELETE' });
  await eventually(() => {
    if (!csi.storage.calls().some(({ outcome }) => outcome === 'UNAVAILABLE')) throw new Error('left is still in use');
  });
  rmSync(csi.program);
}

async function uploadFile(region: SecureRegion): Promise<void> {
  const text = job('files', '', lasting('artifact { source = "./uploaded" }'));
  writeFiles(region.path('project'), { uploaded: UPLOADED, 'job.hcl': text });
  await region.run('server', ['job', 'run', '-detach', region.path('project/job.hcl')]);
  await region.waitForJob('files');
  rmSync(region.path('project'), { recursive: true });
}

/** The job `files` prints two lines, of which the receiver accepts only the first. */
async function shipFirstLine(region: SecureRegion, receiver: OtlpReceiver): Promise<void> {
  await eventually(() => {
    if (receiver.bodiesOf('files').length === 0) throw new Error('the output has not been shipped');
  });
  receiver.replies.push(...Array.from({ length: 1_000 }, () => ({ status: 503 })));
  const [allocation] = await region.waitForJob('files');
  await region.request(`/v1/client/allocation/${allocation?.ID}/restart`, {});
  await eventually(() => {
    const output = region.read(`worker/worker-data/alloc/${allocation?.ID}/alloc/logs/main.stdout.0`);
    if (!/^(pid \d+\n){2}$/.test(output)) throw new Error(`the output is ${output}`);
  });
}
