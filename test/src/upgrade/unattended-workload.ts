// What the machine also stores from 0.6.0 on: scheduled backups, notifications, and further settings of apps and of the ingress.
import { eventually, S3Server, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import { ADDRESSES } from '../docs/page-reader.js';
import type { StoredMachine } from './stored-machine.js';
import { job } from './workload.js';

/** The settings of an app that a deployment does not keep. */
export const APP_COMMANDS = {
  backup: 'echo saved >> /data/journal',
  cron: { report: { at: '0 3 1 7 *', run: 'true', timeout: '17m' } },
};
export const APP_SETTINGS = {
  ...APP_COMMANDS,
  checkPath: '/',
  checkTimeout: '7s',
  privatePort: true,
  restartUnhealthy: true,
};
export const INGRESS_FLAGS = '-request-log -max-domains=2 -trust=forwardauth';
export const PASSPHRASE = 'the-passphrase-of-the-recording';
export const REPOSITORY_COPY = '/root/kept/repository';

const RECEIVER = `require('node:http').createServer(async (request, reply) => {
  require('node:fs').appendFileSync('/run/messages', (await require('node:stream/consumers').text(request)) + '\\n');
  reply.end();
}).listen(2586);`;

/** The watcher has the real date, and so finds fault with the clocks and with what is due. */
const SKIPPED = 'agents,machine,security,servers,jobs.backups,jobs.domains,jobs.traefik,jobs.apps';

const BLOCKED = job(
  'blocked',
  'datacenters = ["elsewhere"]',
  'task "main" {\ndriver = "exec"\nconfig { command = "/bin/true" }\n}',
);

/** Starts SeaweedFS on the workstation. @returns it, and the URL below which its filer has the repository's files */
export async function startStorage(machine: StoredMachine): Promise<{ readonly s3: S3Server; readonly files: string }> {
  const s3 = new S3Server(ADDRESSES.workstation);
  await machine.run(`setsid ${s3.prepareCommand().join(' ')} > /run/weed.log 2>&1 & true`);
  await machine.run(`curl -sSf -X PUT -d ready ${s3.readyUrl}`);
  return { s3, files: new URL('steppe', s3.readyUrl).href };
}

/** Makes one backup, copies the repository, and then changes the volume. */
export async function storeBackups(machine: StoredMachine, flags: string): Promise<void> {
  const { s3, files } = await startStorage(machine);
  const credentials = Object.entries(s3.credentials).map((pair) => pair.join('='));
  const secrets = `export ${credentials.join(' ')} STEPPE_BACKUP_PASSPHRASE=${PASSPHRASE} RESTIC_PASSWORD=${PASSPHRASE}`;
  await machine.run(`(${secrets}
    steppe backups enable -at='0 3 29 2 *' -keep-daily=3 ${flags} ${s3.repository}
    list() { restic --no-cache --no-lock --quiet -r ${s3.repository} list $1 | sed -E "$2"; }
    for file in config $(for kind in keys index snapshots; do list $kind "s|^|$kind/|"; done) $(list packs 's|^..|data/&/&|'); do
      curl -sSf --create-dirs -o ${REPOSITORY_COPY}/$file ${files}/$file
    done)`);
  await machine.steppe('app run -name=shop -i=false -- rm /data/journal');
}

/** Starts a webhook on the workstation. */
export async function startReceiver(machine: StoredMachine): Promise<void> {
  writeFiles(machine.hosts.shared, { 'receiver.cjs': RECEIVER });
  await machine.run('touch /run/messages; setsid node /run/shared/receiver.cjs > /run/receiver.log 2>&1 & true');
  await machine.run('curl -sSf -d "" http://127.0.0.1:2586');
}

export async function enableNotifications(machine: StoredMachine): Promise<void> {
  await startReceiver(machine);
  writeFiles(machine.hosts.shared, { 'blocked.hcl': BLOCKED });
  await machine.steppe('job run -detach /run/shared/blocked.hcl');
  await machine.steppe(`notifications enable -webhook=http://${ADDRESSES.workstation}:2586/hook -skip=${SKIPPED}`);
}

/** Waits until the watcher has told of the job `blocked`. */
export const awaitNotification = (machine: StoredMachine): Promise<void> =>
  eventually(300_000, async () =>
    assert.match(await machine.steppe('notifications status -json'), /"Subject": .*blocked/),
  );
