import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { whyNoSshHosts } from '../docs/test-hosts.js';
import { PROTECTIONS, SECRETS_OF_MACHINE } from './protections.js';
import { RegionOnHosts } from './region-on-hosts.js';
import { WAYS } from './ways.js';

const reason = whyNoSshHosts();

for (const way of WAYS) {
  skipUnless(
    describe,
    reason === undefined,
    reason ?? '',
  )(`a region from ${way.name}`, () => {
    const region = new RegionOnHosts();
    beforeAll(async () => {
      await region.create();
      await region.run(SECRETS_OF_MACHINE);
      await way.start(region);
      await eventually(async () =>
        expect(await region.read('/v1/nodes')).toContainEqual(
          expect.objectContaining({ Name: 'machine', Status: 'ready' }),
        ),
      );
    });
    afterAll(() => region.hosts.remove());

    for (const { name, needsAcls = false, check } of PROTECTIONS) {
      if (way.hasAcls || !needsAcls) test(name, () => check(region));
    }
  });
}
