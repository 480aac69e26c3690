import { afterEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { UPLOADED } from './node-workload.js';
import { isSince, RELEASES, replayed } from './releases.js';
import { CENTURY_HOURS, NO_CONSUL, NOW_MS, SecureRegion, type Issued } from './secure-region.js';
import { extract, secureArchiveOf } from './stored-regions.js';

describe.each(replayed(RELEASES.filter((release) => isSince(release, '4397b76a'))))('a backup by %s', (release) => {
  let region: SecureRegion;
  afterEach(() => region.stop());

  test.each([
    [1, []],
    [2, [UPLOADED]],
  ])('of format %i is restored on a new machine', async (format, uploads) => {
    const recorded = extract(secureArchiveOf(release));
    const read = (name: string): string => readFileSync(join(recorded, name), 'utf8');
    region = new SecureRegion(release, { directory: createTempDirectory(), checkout: root, nowMs: NOW_MS, network: 4 });
    const flags = [
      `-restore=${join(recorded, `format-${format}.backup`)}`,
      `-passphrase-file=${join(recorded, 'passphrase')}`,
      `-address=${region.hosts.server}`,
      `-certificate-ttl=${CENTURY_HOURS}h`,
    ];
    await region.init(...flags, '-no-start');
    appendFileSync(region.path('server/server.hcl'), `${NO_CONSUL}\n`);
    expect(await region.init(...flags)).toContain('Restored the region');

    expect(region.api.token).toBe(read('server/server-keys/management.token').trim());
    const { replies } = JSON.parse(read('issued.json')) as Issued;
    for (const path of ['/v1/var/before-rotation', '/v1/var/nomad/jobs/slow', '/v1/agent/keyring/list']) {
      expect(await region.request(path)).toMatchObject(replies[path] as Record<string, unknown>);
    }
    const listed = await region.request<readonly { Digest: string }[]>('/v1/uploads');
    const contents = await Promise.all(listed.map(({ Digest }) => region.api.request(`/v1/upload/${Digest}`)));
    expect(contents.map(({ text }) => text)).toEqual(uploads);
  });
});
