import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, removeDirectory, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { get } from '../kit/requests.js';
import { root } from '../workspace/workspace-dirs.js';
import { APP_NETWORK, COLLIDING, digestOf, VOLUMES } from './app-workload.js';
import { APP_RELEASES } from './releases.js';
import { NOW_MS, SecureRegion } from './secure-region.js';
import { appArchiveOf, extract, NEUTRAL } from './stored-regions.js';

const asRoot = skipUnless(describe, process.getuid?.() === 0, 'needs root');

// The tests of a release are the steps of one story.
for (const release of APP_RELEASES) {
  asRoot(`the region to which ${release} has deployed an app`, () => {
    let region: SecureRegion;
    const steppe = (line: string) => region.run('server', line.split(' '));

    const expectPage = (text: string) =>
      eventually(async () => {
        const services = await region.request<{ Address: string; Port: number }[]>('/v1/service/shop');
        const pages = await Promise.all(services.map(({ Address, Port }) => get(`http://${Address}:${Port}/`)));
        expect(pages).toMatchObject([{ text }]);
      });

    async function expectSharedTable() {
      expect(await region.request('/v1/operator/state/unreadable')).toEqual([]);
      expect(await region.request('/v1/acme/notes')).toEqual(COLLIDING.map(digestOf).toSorted());
      for (const text of COLLIDING) {
        expect(await region.api.request(`/v1/upload/${digestOf(text)}`)).toMatchObject({ status: 200, text });
      }
    }

    beforeAll(async () => {
      const directory = extract(appArchiveOf(release), { keepsOwners: true });
      region = new SecureRegion(release, { directory, checkout: root, nowMs: NOW_MS, network: APP_NETWORK });
      for (const file of ['server/server.hcl', 'worker/worker.hcl']) {
        writeFileSync(region.path(file), region.read(file).replaceAll(join(NEUTRAL, `${release}-app`), directory));
      }
      execFileSync('mv', [region.path('volumes'), VOLUMES]);
      await region.init();
      await region.run('worker', ['start', `-dir=${region.path('worker')}`], 'worker');
    });
    afterAll(async () => {
      await region.stop();
      removeDirectory(VOLUMES);
    });

    test('an extension and Steppe both have their rows of the same keys', expectSharedTable);

    test('the app runs with its value and its volume, and all of its parts are found', async () => {
      await expectPage('second\nmigrated\n');
      await eventually(async () => {
        const status = await steppe('app status -name=shop');
        expect(status).toContain('https://shop.example.com');
        expect(status).toMatch(/Pre-deploy Step += complete/);
        expect(status).toMatch(/^mail +1 +1 /m);
        expect(status).toMatch(/^report +0 3 1 7 \* +\d+ /m);
        expect(status).toMatch(/^steppe-shop--data .* ready$/m);
      });
    });

    test('a revert gives the earlier value to the app, its cron task and a command', async () => {
      await steppe('app revert -name=shop');
      await steppe('job periodic force -detach shop/cron-report');
      await expectPage('first\nmigrated\nreported first\n');
      expect(await steppe('app run -name=shop -- printenv WORD')).toContain('first');
    });

    test('the ingress is enabled with its earlier settings', async () => {
      await steppe('ingress enable -detach');
      const args = expect.arrayContaining([expect.stringContaining('email=ops@example.com')]);
      expect(await region.request('/v1/job/steppe-ingress?namespace=steppe-ingress')).toMatchObject({
        Stop: false,
        TaskGroups: [
          { Tasks: expect.arrayContaining([expect.objectContaining({ Config: { command: '/bin/true', args } })]) },
        ],
      });
    });

    test('destroying the app leaves no job, variable or volume', async () => {
      await steppe('app destroy -yes -volumes -name=shop');
      for (const path of ['/v1/jobs', '/v1/vars', '/v1/volumes?type=host'])
        expect(await region.request(path)).toEqual([]);
    });

    test('the snapshot brings back the rows of both tables', async () => {
      await region.stopAgent('worker/worker-data/agent.pid');
      await region.api.put('/v1/acme/note/later');
      await region.run('server', ['operator', 'snapshot', 'restore', region.path('state.snap')]);
      await eventually(expectSharedTable);
    });
  });
}
