import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, programOnPath, skipUnless } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { finished, runProgram } from '../kit/programs.js';
import { CsiFixture } from './fixture.js';

const NOMAD = programOnPath('nomad') ?? '';
const HIDDEN = 'secrets { password = "sesame" }\nmount_options { mount_flags = ["noatime"] }';

skipUnless(
  describe,
  NOMAD !== '' && process.getuid?.() === 0,
  'needs root and nomad',
)('the command line of Nomad', () => {
  let agent: BuiltAgent;
  let csi: CsiFixture;
  beforeAll(async () => {
    [agent, csi] = await Promise.all([startBuiltAgent(), CsiFixture.create()]);
    await agent.put('/v1/jobs', { Job: csi.pluginJob() });
    await csi.waitForPlugin(agent, 1);
  });
  afterAll(() => agent.stop());

  async function nomad(line: string, expectedCode = 0): Promise<string> {
    const options = { runner: [], environment: { NOMAD_ADDR: agent.url } };
    const { code, text } = await finished(runProgram(NOMAD, line.split(' '), options));
    if (code !== expectedCode) throw new Error(`nomad ${line}: ${text}`);
    return text;
  }

  function writeVolumeFile(id: string, more: string): string {
    const file = join(createTempDirectory(), 'volume.hcl');
    const capability = 'capability {\naccess_mode = "single-node-writer"\nattachment_mode = "file-system"\n}';
    writeFileSync(file, `type = "csi"\nid = "${id}"\nname = "${id}"\nplugin_id = "dir"\n${capability}\n${more}\n`);
    return file;
  }

  const requestOf = (name: string) => csi.storage.calls().findLast(({ method }) => method === name)?.request;

  test('shows a plugin', async () => {
    expect(await nomad('plugin status')).toMatch(/dir .* 1\/1 +1\/1/);
    expect(await nomad('plugin status -verbose di')).toMatch(/Nodes Healthy += 1[^]*running/);
  });

  test('creates, shows, expands and deletes the volume of a job', async () => {
    const create = (size: string) =>
      nomad(`volume create ${writeVolumeFile('data', `capacity_min = "${size}"\n${HIDDEN}`)}`);
    expect(await create('1MiB')).toContain('Created external volume vol-data with ID data');
    await agent.put('/v1/jobs', { Job: csi.writerJob('data') });
    await eventually(async () => expect(csi.counts('data')).not.toEqual([]));
    await create('2MiB');
    expect(requestOf('NodeExpandVolume')).toBeDefined();
    expect(await nomad('volume status data')).toMatch(/2.0 MiB[^]*REDACTED[^]*Allocations\nID/);
    expect(await nomad('volume status -type=csi -verbose')).toMatch(/single-node-writer[^]*vol-data +OK/);
    const [user] = await agent.json<{ ID: string; NodeID: string }[]>('/v1/job/data/allocations');
    expect(await nomad(`node status ${user?.NodeID}`)).toMatch(/CSI Drivers += dir[^]*CSI Volumes += data/);
    expect(await nomad(`alloc status -verbose ${user?.ID}`)).toMatch(/data +data +dir/);
    expect(await nomad('volume delete data', 1)).toContain('volume in use: data');
    await nomad('job stop -detach data');
    await eventually(() => nomad(`volume detach data ${user?.NodeID}`));
    await nomad('volume delete -secret user=zoë data');
    expect(requestOf('DeleteVolume')).toMatchObject({ secrets: { password: 'sesame', user: 'zoë' } });
    expect(csi.storage.violations()).toEqual([]);
  });

  test('takes and restores snapshots, and registers existing storage', async () => {
    await nomad(`volume create ${writeVolumeFile('source', '')}`);
    expect(await nomad('volume snapshot create source daily')).toMatch(/snap-daily +vol-source/);
    expect(await nomad('volume snapshot list -plugin dir')).toContain('snap-daily');
    await nomad(`volume create ${writeVolumeFile('copy', 'snapshot_id = "snap-daily"')}`);
    await nomad('volume snapshot delete dir snap-daily');
    await nomad('volume deregister copy');
    await nomad(`volume register ${writeVolumeFile('db[0]', 'external_id = "vol-copy"')}`);
    expect(await nomad('volume status db[0]')).toMatch(/External ID += vol-copy/);
  });
});
