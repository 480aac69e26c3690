// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles, type S3Server } from '@steppe/testing';
import { createPrivateKey } from 'node:crypto';
import { hastenWatcher } from '../notifications/hasten-watcher.js';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { manifestOf, mirrorOfStandIn, OWN_NODE, SHOP, type Seen } from './machine-workload.js';
import { isSince, MACHINE_RELEASES, replayed } from './releases.js';
import { NOW_MS } from './secure-region.js';
import { MACHINE, NEIGHBOUR, PROGRAMS, StoredMachine, whyNoStoredMachine } from './stored-machine.js';
import { extract, machineArchiveOf } from './stored-regions.js';
import { APP_COMMANDS, PASSPHRASE, REPOSITORY_COPY, startReceiver, startStorage } from './unattended-workload.js';
import { runInJob, VOLUME_JOBS } from './volume-workload.js';

const reason = whyNoStoredMachine();
const withHosts = skipUnless(describe, reason === undefined, reason ?? '');
const STORY_STEP_MS = 300_000;

// The tests of a release are the steps of one story.
for (const release of replayed(MACHINE_RELEASES)) {
  withHosts(`the machine that ${release} has added`, () => {
    const machine = new StoredMachine();
    const isOf060 = isSince(release, '0cb9f4b0');
    let seen: Seen;
    let s3: S3Server | undefined;

    /** Deploys with other settings. @param mirror - default: one without any Node.js */
    async function deploy(name: string, settings: object, mirror = createTempDirectory()): Promise<string> {
      const directory = writeFiles(createTempDirectory(), { 'package.json': manifestOf(name, settings) });
      await machine.run(`cp ${directory}/package.json ~/kept/${name}`);
      return machine.run(`STEPPE_NODE_MIRROR=${mirror} steppe deploy ~/kept/${name}`);
    }

    /** With another C library, a module is rightly compiled again. */
    const hasSameLibrary = async (): Promise<boolean> =>
      (await machine.onMachine('getconf GNU_LIBC_VERSION')) === seen.glibc;

    /** The keys of the controller's accounts. */
    async function readAccounts(): Promise<readonly object[]> {
      const list = await machine.read<{ Path: string }[]>(
        '/v1/vars?namespace=steppe-ingress&prefix=certificates/accounts',
      );
      const read = (path: string) =>
        machine.read<{ Items: { key: string } }>(`/v1/var/${path}?namespace=steppe-ingress`);
      return Promise.all(
        list.map(async ({ Path }) => createPrivateKey((await read(Path)).Items.key).export({ format: 'jwk' })),
      );
    }

    async function readAccountOfTraefik(): Promise<object> {
      const text = await machine.onMachine(`cat $(find /var/lib/steppe-worker -name 'issuer-*.json' | head -n 1)`);
      const key = Buffer.from(/"PrivateKey": "([^"]+)"/.exec(text)?.[1] ?? '', 'base64');
      return createPrivateKey({ key, format: 'der', type: 'pkcs1' }).export({ format: 'jwk' });
    }

    /** The job `pictures` waits for its held volume. */
    async function restoreJobs(): Promise<void> {
      expect(await runInJob(machine, 'ledger', 'cat /data/word')).toContain('later ledger');
      expect(await machine.read('/v1/job/pictures/allocations')).not.toContainEqual(
        expect.objectContaining({ ClientStatus: 'running' }),
      );
      expect(await machine.steppe('backups status')).toMatch(/cache.*exclude/);
      for (const name of VOLUME_JOBS) {
        await machine.steppe(`backups restore -yes ${name}`);
        expect(await runInJob(machine, name, 'cat /data/word')).toContain(`saved ${name}`);
      }
    }

    beforeAll(async () => {
      await machine.create(root, NOW_MS);
      hastenWatcher(machine.hosts);
      await machine.load(extract(machineArchiveOf(release), { keepsOwners: true }));
      seen = JSON.parse(await machine.run('cat ~/kept/seen.json')) as Seen;
      await machine.startAuthority();
      if (isOf060) await startReceiver(machine);
      await machine.onMachine(isOf060 ? 'systemctl enable --now steppe-worker' : 'systemctl boot');
    }, STORY_STEP_MS);
    afterAll(async () => {
      await machine.hosts.remove();
      await s3?.stop();
    });

    if (isOf060) {
      test('before its server starts, the client admits only the machines of the region', async () => {
        const knock = (host: string): Promise<string> =>
          machine.reader.on(host, 'env curl -sk -m 20 -o /dev/null https://10.0.0.11:4656 && echo 0 || echo $?');
        expect(await knock(NEIGHBOUR)).toBe('0\n');
        expect(await knock('workstation')).toMatch(/^(?:7|28)\n$/);
        const table = await machine.onMachine(`nft list table inet $(nft list tables | grep -o 'steppe-private-.*')`);
        expect(table).toMatch(/\b4680\b/);
        expect(table).toContain('10.0.0.21');
        await machine.onMachine('systemctl enable --now steppe');
      });
    }

    test(
      'the ingress presents its certificate, and the app runs with its own Node.js and its module',
      async () => {
        expect(await machine.readPage('shop')).toBe(seen.page);
        expect(seen.page).toMatch(new RegExp(`^${OWN_NODE} [\\w-]{36}$`));
        expect(await machine.readCertificate('shop')).toBe(seen.certificate);
      },
      STORY_STEP_MS,
    );

    if (isOf060) {
      test('the region knows the destinations of its machines', async () => {
        expect(JSON.parse(await machine.steppe('machine list -json'))).toMatchObject([
          { Name: MACHINE, Roles: ['server', 'client'], SSH: 'root@10.0.0.11' },
          { Name: NEIGHBOUR, Roles: ['client'], SSH: 'root@10.0.0.21' },
        ]);
        await machine.steppe(`machine remove -yes ${NEIGHBOUR}`);
      });
    }

    test(
      'an upgrade finds the machine, and keeps the version of the release as the previous one',
      async () => {
        const before = await machine.onMachine(`readlink ${PROGRAMS}/current`);
        expect(await machine.steppe('machine upgrade')).toContain('==> root@10.0.0.11');
        expect(await machine.onMachine(`readlink ${PROGRAMS}/previous`)).toBe(before);
        const current = (await machine.onMachine(`readlink ${PROGRAMS}/current`)).trim();
        expect(current).toContain(version);
        expect(
          (await machine.onMachine('grep ^ExecStart= /etc/systemd/system/steppe*.service')).split(`/${current}/node/`),
        ).toHaveLength(3);
        expect(JSON.parse(await machine.steppe('machine list -json'))).toMatchObject([
          { Name: MACHINE, Roles: ['server', 'client'], SSH: 'root@10.0.0.11' },
        ]);
      },
      STORY_STEP_MS,
    );

    if (isOf060) {
      test(
        'the watcher keeps its settings and its findings',
        async () => {
          await machine.steppe('notifications enable');
          expect(JSON.parse(await machine.steppe('notifications status -json'))).toMatchObject({
            WebhookHost: '10.0.0.2:2586',
            Skip: expect.arrayContaining(['agents']),
            Findings: expect.arrayContaining([
              expect.objectContaining({ Subject: expect.stringContaining('blocked') }),
            ]),
          });
          await machine.steppe('job stop -detach -purge blocked');
        },
        STORY_STEP_MS,
      );

      test(
        'a volume is restored from the repository, and the next backup has the settings and secrets',
        async () => {
          const storage = await startStorage(machine);
          ({ s3 } = storage);
          await machine.run(`(cd ${REPOSITORY_COPY}; find * -type f -exec curl -sSf -T {} ${storage.files}/{} ';')`);
          if (isSince(release, 'cd07a2eb')) await restoreJobs();
          expect(JSON.parse(await machine.steppe('backups status -json'))).toMatchObject({
            Keep: { Daily: 3 },
            Region: { LastBackup: expect.any(String) },
            Apps: expect.arrayContaining([expect.objectContaining({ Name: 'shop', LastBackup: expect.any(String) })]),
          });
          await machine.steppe('app stop -name=shop');
          await machine.steppe('app volume restore -name=shop -replace -backup=latest data');
          await machine.steppe('app start -name=shop');
          await machine.steppe('backups enable');
          expect(await machine.steppe('backups run')).toMatch(/Backed up the region[^]*Backed up default\/shop/);
          expect(await machine.steppe('app run -name=shop -i=false -- cat /data/journal')).toContain('saved\nsaved\n');
        },
        STORY_STEP_MS,
      );

      test(
        'another machine restores the region from the repository',
        async () => {
          const restore = `init -single -dir=/root/restored -restore=latest -repository=${REPOSITORY_COPY}`;
          const elsewhere = `export XDG_CONFIG_HOME=/root/elsewhere STEPPE_BACKUP_PASSPHRASE=${PASSPHRASE}`;
          // The restored region must not reach the client of the first.
          const jobs =
            await machine.run(`unshare --net --pid --fork --mount-proc sh -ec 'ip link set lo up; ${elsewhere}
          steppe ${restore} -address=127.0.0.1 >/dev/null; steppe job status'`);
          expect(jobs).toMatch(/^shop +service/m);
        },
        STORY_STEP_MS,
      );
    }

    test(
      'the controller of this version takes over the account and the certificate, and orders only a new domain',
      async () => {
        const account = isOf060 ? await readAccounts() : [await readAccountOfTraefik()];
        await machine.steppe('ingress enable');
        expect(await machine.readCertificate('shop')).toBe(seen.certificate);
        const output = await deploy('shop', {
          ...SHOP,
          ...(isOf060 && APP_COMMANDS),
          domain: [SHOP.domain, 'www.example.com'],
        });
        expect(output).toContain(`Node.js: ${OWN_NODE}`);
        await machine.untilVisit('www', OWN_NODE);
        expect([await machine.countOrders(), await machine.readCertificate('shop')]).toEqual([1, seen.certificate]);
        expect([account.length, await readAccounts()]).toEqual([1, account]);
      },
      STORY_STEP_MS,
    );

    test('that deployment has not compiled the module again', async () => {
      expect((await machine.readPage('www')) === seen.page).toBe(await hasSameLibrary());
    });

    // A job counts only if the workstation has noted that it has started it, which 0.5.0 has not.
    test(
      `a deployment ${isOf060 ? 'takes the result of' : 'replaces'} the compilation that a failed one has left`,
      async () => {
        const listCompilations = async (): Promise<string> =>
          (await machine.read<{ ID: string; JobModifyIndex: number }[]>('/v1/jobs'))
            .flatMap(({ ID, JobModifyIndex }) => (ID.includes('/compiled-') ? `${ID} ${JobModifyIndex}` : []))
            .join();
        const before = await listCompilations();
        expect(before).toContain('draft/compiled-');
        expect(await deploy('draft', {}, mirrorOfStandIn())).not.toContain('could not be compiled');
        expect((await listCompilations()) === before).toBe(isOf060 && (await hasSameLibrary()));
      },
      STORY_STEP_MS,
    );

    if (isOf060) {
      test(
        'the app has kept its settings, and the ingress its request log, its share and its trust',
        async () => {
          const job = JSON.stringify(await machine.read('/v1/job/shop'));
          for (const text of ['"Timeout":7000000000', 'steppe_private_ports', 'steppe_restart_unhealthy'])
            expect(job).toContain(text);
          await eventually(async () =>
            expect(await machine.steppe('app logs -name=shop -requests')).toContain('GET www.example.com /'),
          );
          const domain = ['shop', 'www', 'third'].map((name) => `${name}.example.com`);
          await expect(deploy('shop', { ...SHOP, ...APP_COMMANDS, domain })).rejects.toThrow('-max-domains');
          expect(await machine.read('/v1/job/steppe-ingress?namespace=steppe-ingress')).toMatchObject({
            Meta: { steppe_ingress: expect.stringContaining('"trust":["forwardauth"]') },
          });
        },
        STORY_STEP_MS,
      );

      test(
        'the watcher tells the end of what the release has told, and not its beginning',
        async () => {
          const parts = async (key: 'Began' | 'Ended'): Promise<string> =>
            JSON.stringify(
              (await machine.run('cat /run/messages'))
                .split('\n')
                .filter(Boolean)
                .map((line) => (JSON.parse(line) as Record<string, unknown>)[key]),
            );
          await eventually(async () => expect(await parts('Ended')).toContain('job blocked in'));
          expect(await parts('Began')).not.toContain('job blocked in');
        },
        STORY_STEP_MS,
      );
    }
  });
}
