import { describe, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { join } from 'node:path';
import { finished, runProgram } from '../kit/programs.js';
import { CsiFixture } from './fixture.js';

// The plugin uses the agent's messages, so this also checks them against the official bindings.
skipUnless(
  describe,
  process.getuid?.() === 0,
  'not run as root',
)('the test plugin', () => {
  skipUnless(test, programOnPath('csi-sanity') !== undefined, 'csi-sanity is not installed').each([
    { zone: 'a', maxVolumes: 3 },
    { without: ['STAGE_UNSTAGE_VOLUME', 'PUBLISH_UNPUBLISH_VOLUME', 'LIST_VOLUMES_PUBLISHED_NODES'] },
  ])('passes the conformance suite of Kubernetes with %j', async (settings) => {
    const { program, storage } = await CsiFixture.create();
    const directory = createTempDirectory();
    const endpoint = `unix://${join(directory, 'csi.sock')}`;
    await runProgram(program, [storage.directory, JSON.stringify(settings)], {
      environment: { CSI_ENDPOINT: endpoint },
    }).waitFor('listening');
    const flags = [
      `-csi.endpoint=${endpoint}`,
      `-csi.mountdir=${directory}/target`,
      `-csi.stagingdir=${directory}/staging`,
      '-ginkgo.no-color',
      '-ginkgo.seed=1',
    ];
    const { code, text } = await finished(runProgram('csi-sanity', flags, { runner: [], cwd: directory }));
    expect(text).toMatch(/SUCCESS! -- [5-9]\d Passed \| 0 Failed/);
    expect(code).toBe(0);
  });
});
