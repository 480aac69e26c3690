import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, jobSpec, removeDirectory, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { get } from '../kit/requests.js';
import { root } from '../workspace/workspace-dirs.js';
import { APP_NETWORK, COLLIDING, digestOf, VOLUMES } from './app-workload.js';
import { RULE, STUCK_FUNCTION } from './mishap-workload.js';
import { APP_RELEASES, isSince, replayed } from './releases.js';
import { NOW_MS, SecureRegion } from './secure-region.js';
import { appArchiveOf, extract, NEUTRAL } from './stored-regions.js';
import { PREVIEW } from './team-workload.js';

const asRoot = skipUnless(describe, process.getuid?.() === 0, 'needs root');

// The tests of a release are the steps of one story.
for (const release of replayed(APP_RELEASES)) {
  asRoot(`the region to which ${release} has deployed an app`, () => {
    let region: SecureRegion;

    const expectPage = (text: string, service = 'shop') =>
      eventually(async () => {
        const services = await region.request<{ Address: string; Port: number }[]>(`/v1/service/${service}`);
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

    if (isSince(release, 'cd07a2eb')) {
      test('the region refuses jobs until it is told to forget the rule of a removed extension', async () => {
        await expect(region.request('/v1/jobs', { Job: jobSpec('refused') })).rejects.toThrow(RULE);
        await region.steppe(`operator api -X DELETE /v1/steppe/rule/${RULE}`);
      });

      test('the server shows the stall in which it was killed', async () => {
        expect((await region.api.request('/v1/agent/pprof/block?debug=1')).text).toContain(STUCK_FUNCTION);
      });

      test('the app has its crash, and knows which release has changed its values', async () => {
        expect(await region.steppe('app status -name=shop')).toMatch(/^Crashed[^]* mail /m);
        expect(await region.steppe('app releases -name=shop')).toContain('values');
      });
    }

    test('an extension and Steppe both have their rows of the same keys', expectSharedTable);

    test('the app runs with its value and its volume, and all of its parts are found', async () => {
      await expectPage('second\nmigrated\n');
      await eventually(async () => {
        const status = await region.steppe('app status -name=shop');
        expect(status).toContain('https://shop.example.com');
        expect(status).toMatch(/Pre-deploy Step += complete/);
        expect(status).toMatch(/^mail +1 +1 /m);
        expect(status).toMatch(/^report +0 3 1 7 \* +\d+ /m);
        expect(status).toMatch(/^steppe-shop--data .* ready$/m);
      });
    });

    if (isSince(release, '9ace4ac8')) {
      test('the app has its releases, with their authors and specifications', async () => {
        const { ModifyIndex: _, ...recorded } = JSON.parse(region.read('shop.json')) as Record<string, unknown>;
        expect(await region.request('/v1/steppe/app/shop')).toMatchObject(recorded);
      });

      test('the node deletes an allocation that was purged while it was away', () =>
        eventually(() => expect(existsSync(region.path(region.read('purged/directory')))).toBe(false)));

      test('the younger app keeps its domain, and the ingress its permission and its certificate', async () => {
        expect(await region.request('/v1/steppe/ingress')).toMatchObject({ Domains: [{ App: 'shop', Taken: true }] });
        expect(await region.steppe('ingress allow')).toMatch(/^shop\.example\.com +default /m);
        expect(await region.steppe('ingress certificate list')).toMatch(/^\*\.example\.com +own /m);
      });

      test('a stopped app stays so through a release, and starts with the archive of its volume', async () => {
        await region.steppe(`app env set ${PREVIEW} WORD=later`);
        expect(await region.request('/v1/job/preview?namespace=team')).toMatchObject({ Stop: true });
        await region.steppe(`app volume restore ${PREVIEW} -replace data`, region.path('volume.tar.gz'));
        await region.steppe(`app start -detach ${PREVIEW}`);
        await expectPage('later\ndrafted\n', 'preview?namespace=team');
        await eventually(async () =>
          expect(await region.request('/v1/job/preview%2Fcron-digest?namespace=team')).toMatchObject({ Stop: false }),
        );
      });

      test('a first deployment gets the value that was set before it', async () => {
        await region.steppe('deploy -detach -namespace=team -name=planned', region.path('blog'));
        await expectPage('early\ndrafted\n', 'planned?namespace=team');
      });

      test('a namespace keeps its limits', async () => {
        const Job = jobSpec('urgent', { job: { Namespace: 'team', Priority: 51 } });
        await expect(region.request('/v1/jobs', { Job })).rejects.toThrow(/priority.*50/);
      });
    }

    test('a revert gives the earlier value to the app, its cron task and a command', async () => {
      await region.steppe('app revert -yes -name=shop');
      await region.steppe('job periodic force -detach shop/cron-report');
      await expectPage('first\nmigrated\nreported first\n');
      expect(await region.steppe('app run -name=shop -- printenv WORD')).toContain('first');
    });

    test('a deployment keeps the volume, and is refused until a build that has had all values chooses some', async () => {
      const project = region.path('shop');
      const { steppe, ...manifest } = JSON.parse(region.read('shop/package.json')) as { steppe: object };
      const deploy = (settings: object): Promise<string> => {
        const built = { ...steppe, build: 'echo "built with $WORD."', ...settings };
        writeFileSync(join(project, 'package.json'), JSON.stringify({ ...manifest, steppe: built }));
        return region.steppe('deploy', project);
      };
      if (!isSince(release, '0cb9f4b0')) {
        expect(await region.steppe('upgrade -check')).toMatch(/default\/shop[^]*"buildEnv"/);
        await expect(deploy({})).rejects.toThrow('The build would no longer get WORD.');
      }
      await deploy({ buildEnv: ['WORD'] });
      await expectPage('first\nmigrated\nreported first\nmigrated\n');
    });

    test('the ingress is enabled with its earlier settings', async () => {
      await region.steppe('ingress enable -detach');
      expect(await region.request('/v1/job/steppe-ingress?namespace=steppe-ingress')).toMatchObject({
        Stop: false,
        Meta: { steppe_ingress: expect.stringContaining('"email":"ops@example.com"') },
        TaskGroups: [
          {
            Tasks: expect.arrayContaining([
              expect.objectContaining({ Config: expect.objectContaining({ command: '/bin/true' }) }),
            ]),
          },
        ],
      });
    });

    test('destroying the app leaves no job, variable or volume', async () => {
      await region.steppe('app destroy -yes -volumes -name=shop');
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
