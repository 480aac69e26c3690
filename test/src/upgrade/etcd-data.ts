import { afterEach, describe, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import type { RegionOperator } from './region-operator.js';
import { expectContent, removeRegion, startAgents, useFormat2 } from './stored-content.js';
import { STORED_REGIONS, unpack, type StoredRegion } from './stored-regions.js';

/** etcd opens the data of its own and of the previous minor version. */
const OPENS_ETCD_DATA = /Version: 3\.[45]\./.test(spawnSync('etcd', ['--version'], { encoding: 'utf8' }).stdout ?? '');

/** The regions on etcd that first had a format: storage format 1, own members, and storage format 2. */
export const ETCD_FORMATS: readonly StoredRegion[] = STORED_REGIONS.filter(({ release, engine }) =>
  ['ae360ac external-etcd', '4eda344e own-etcd', '4397b76a external-etcd'].includes(`${release} ${engine}`),
);

/** Declares a test for each of these regions. */
export function describeEtcdData(regions: readonly StoredRegion[]): void {
  const describeWithEtcd = skipUnless(describe, OPENS_ETCD_DATA, 'needs etcd 3.4 or 3.5');
  describeWithEtcd('with etcd', () => {
    let region: RegionOperator;
    afterEach(() => removeRegion(region));

    test.each([...regions])(
      'the $engine data of $release opens, and the servers find each other by their gossip snapshots',
      async (stored) => {
        region = unpack(stored);
        await startAgents(region, stored);
        await region.until<{ Members: readonly { Status: string }[] }>(
          '/v1/agent/members',
          ({ Members }) => Members.filter(({ Status }) => Status === 'alive').length === stored.agents.length,
        );
        await expectContent(region, stored);
        await useFormat2(region, stored);
      },
    );
  });
}
