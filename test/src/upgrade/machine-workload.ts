// What a workstation and its machine store from 0.5.0 on: the files of `steppe machine`, apps with their own Node.js and a compiled
// module, and a certificate from ACME.
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { eventually, writeFiles, writeNodeMirror } from '@steppe/testing';
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { ADDRESSES } from '../docs/page-reader.js';
import { ACME_FLAGS } from '../ingress/ingress-cluster.js';
import { isSince, type Release } from './releases.js';
import { CENTURY_HOURS, RECORDED_MS, writeLastingKeys } from './secure-region.js';
import { MACHINE, NEIGHBOUR, StoredMachine } from './stored-machine.js';
import {
  APP_SETTINGS,
  awaitNotification,
  enableNotifications,
  INGRESS_FLAGS,
  storeBackups,
} from './unattended-workload.js';
import { BACKUP_FLAGS, beginRestore, runVolumeJobs } from './volume-workload.js';

/** Too old for an agent, so that it is never that of a machine. */
export const OWN_NODE = '20.12.0';

const NODE_STAND_IN = `#!/bin/sh
export OWN_NODE=${OWN_NODE}
for node in /usr/local/bin/node /usr/bin/node; do [ ! -x $node ] || exec $node "$@"; done
`;

export const mirrorOfStandIn = (): string =>
  writeNodeMirror([{ version: OWN_NODE, files: { 'bin/node': NODE_STAND_IN, 'include/node/node.h': '' } }]);

const SERVER = `const compiled = require('node:fs').readFileSync(__dirname + '/node_modules/addon/build/Release/addon.node').subarray(20);
require('node:http').createServer((_, reply) => reply.end(process.env.OWN_NODE + ' ' + compiled)).listen(process.env.PORT);`;

/** What the release has shown, in `~/kept/seen.json` of the workstation. */
export interface Seen {
  /** The version of the app's Node.js, and the word of its compilation. */
  readonly page: string;
  readonly certificate: string;
  /** A module is compiled for one version of it. */
  readonly glibc: string;
}

export const manifestOf = (name: string, settings: object): string =>
  JSON.stringify({
    name,
    dependencies: { addon: '1' },
    steppe: { node: OWN_NODE, memory: 128, heartbeat: '2m', healthyDeadline: '3m', ...settings },
  });

export const SHOP = { domain: 'shop.example.com', volumes: { data: '/data' } };

const projectOf = (name: string, settings: object): Readonly<Record<string, string>> => ({
  [`${name}/package.json`]: manifestOf(name, settings),
  [`${name}/server.js`]: SERVER,
  [`${name}/node_modules/addon/package.json`]: '{ "name": "addon", "version": "1.0.0" }',
  [`${name}/node_modules/addon/binding.gyp`]: '{}',
});

/** Sets up the hosts, stores all of this, and copies their files into a directory. */
export async function populateMachine(release: Release, checkout: string, directory: string): Promise<void> {
  const isOf060 = isSince(release, '0cb9f4b0');
  const isOf070 = isSince(release, 'cd07a2eb');
  const machine = new StoredMachine();
  await machine.create(checkout, RECORDED_MS);
  const { shared } = machine.hosts;
  await writeLastingKeys(join(shared, 'keys'));
  writeFiles(join(shared, 'kept'), {
    ...projectOf('shop', { ...SHOP, ...(isOf060 && APP_SETTINGS) }),
    ...projectOf('draft', { release: 'false' }),
    ...(await createPebbleFiles()),
  });
  await machine.run('cp -r /run/shared/kept ~');
  await machine.startAuthority();
  const flags = `-single -client -certificate-ttl=${CENTURY_HOURS}h ${isOf060 ? '-close-ports' : ''}`;
  await machine.steppe(`machine add ${flags} root@${ADDRESSES[MACHINE]}`);
  await deployApps(machine);
  if (isOf070) await runVolumeJobs(machine);
  // Backups come first, because they would contain the programs of the other two.
  if (isOf060) await storeBackups(machine, isOf070 ? BACKUP_FLAGS : '');
  if (isOf060) await enableNotifications(machine);
  await machine.steppe(`ingress enable ${ACME_FLAGS} -email=ops@example.com ${isOf060 ? INGRESS_FLAGS : ''}`);
  await machine.untilVisit('shop', OWN_NODE);
  await eventually(async () => assert.match(await machine.steppe('ingress certificate list'), /^shop\.example\.com/m));
  if (isOf060) await machine.steppe(`machine add root@${ADDRESSES[NEIGHBOUR]}`);
  if (isOf060) await awaitNotification(machine);
  if (isOf070) await beginRestore(machine);
  const seen: Seen = {
    page: await machine.readPage('shop'),
    certificate: await machine.readCertificate('shop'),
    glibc: await machine.onMachine('getconf GNU_LIBC_VERSION'),
  };
  writeFiles(shared, { 'seen.json': JSON.stringify(seen) });
  await machine.run('cp /run/shared/seen.json ~/kept');
  await machine.save(directory);
  await machine.hosts.remove();
}

/** The pre-deploy step of `draft` fails, so only the job `draft/compiled-KEY` has its module. */
async function deployApps(machine: StoredMachine): Promise<void> {
  const deploy = `STEPPE_NODE_MIRROR=${mirrorOfStandIn()} steppe deploy`;
  assert.match(await machine.run(`${deploy} ~/kept/shop`), /Compiling addon/);
  assert.match(await machine.reader.refused('workstation', `${deploy} ~/kept/draft`), /Compiling addon/);
}

/** The settings of the ingress have this certificate, so it must last. */
async function createPebbleFiles(): Promise<Readonly<Record<string, string>>> {
  const lifetime = { nowMs: RECORDED_MS, lifetimeMs: CENTURY_HOURS * 3_600_000 };
  const [key, ca] = [createKey(), await createCa({ name: 'CA of Pebble', ...lifetime })];
  const names = { dnsNames: ['pebble'], addresses: [ADDRESSES.workstation] } as const;
  const certificate = await issueCertificate(
    { ...lifetime, ...names, request: await createCertificateRequest(key) },
    ca,
  );
  return { 'pebble.pem': `${certificate.trim()}\n${ca.certificate}`, 'pebble.key': key };
}
