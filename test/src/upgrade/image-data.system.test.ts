import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { ContainerEngine, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { imagesHost, startImageNode, useImage } from './image-workload.js';
import { RegionOperator } from './region-operator.js';
import { MACHINE_RELEASES, replayed } from './releases.js';
import { removeRegion } from './stored-content.js';
import { extract, imagesArchiveOf } from './stored-regions.js';

const started = await ContainerEngine.start({ kind: 'podman', ownNetwork: true });
const withPodman = skipUnless(describe, typeof started !== 'string', typeof started === 'string' ? started : '');

withPodman('the images that a node has pulled', () => {
  const engine = started as ContainerEngine;
  let region: RegionOperator;
  afterEach(() => removeRegion(region));
  afterAll(() => engine.stop());

  test.each([...replayed(MACHINE_RELEASES)])(
    'with %s stay with their namespaces, without their registry',
    async (release) => {
      const directory = extract(imagesArchiveOf(release));
      const image = readFileSync(join(directory, 'image-name'), 'utf8');
      await engine.run('load', `--input=${join(directory, 'image.tar')}`);
      region = new RegionOperator(directory, imagesHost(release));
      await startImageNode(region, { release, checkout: root, engine });
      await region.until<readonly unknown[]>('/v1/nodes', (nodes) => nodes.length === 1);
      const use = (driver: string, namespace: string) => useImage(region, driver, { driver, namespace, image });

      const [own, foreign] = await Promise.all([
        Promise.all([use('docker', 'docker'), use('podman', 'podman')]),
        Promise.all([use('docker', 'podman'), use('podman', 'docker')]),
      ]);

      expect(own).toEqual(Array(2).fill(expect.stringMatching(/^complete/)));
      expect(foreign).toEqual(Array(2).fill(expect.stringMatching(/^failed.*needs shared_images/)));
    },
  );
});
