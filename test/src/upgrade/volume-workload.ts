// What the machine also stores from 0.7.0 on: backups of the volumes of jobs, and a volume that an unfinished restore holds.
import { eventually, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import type { StoredMachine } from './stored-machine.js';
import { job } from './workload.js';

/** Each has a volume of its name. The backup of `ledger` is a dump, and that of `pictures` an archive. */
export const VOLUME_JOBS = ['ledger', 'pictures'] as const;
export const BACKUP_FLAGS = '-exclude=cache';

const volumeOf = (name: string): string => `name = "${name}"
type = "host"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
parameters { mode = "0777" }`;

const taskOf = (name: string, script: string, more: string): string => `task "${name}" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "${script}"]
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      resources {
        cpu    = 20
        memory = 32
      }
      ${more}
    }`;

const SAVE = 'action "steppe-save" {\ncommand = "/bin/cat"\nargs = ["/data/word"]\n}';
const LOAD = taskOf(
  'steppe-load',
  '[ ! -e /data/steppe.dump ] || cat /data/steppe.dump > /data/word',
  'lifecycle { hook = "prestart" }',
);

const jobOf = (name: string): string =>
  job(
    name,
    '',
    `volume "data" {\ntype = "host"\nsource = "${name}"\n}
    ${taskOf('main', 'exec sleep 3600', name === 'ledger' ? SAVE : '')}
    ${name === 'ledger' ? LOAD : ''}`,
  );

export const runInJob = (machine: StoredMachine, name: string, script: string): Promise<string> =>
  eventually(() => machine.steppe(`alloc exec -i=false -job -task=main ${name} sh -c '${script}'`));

async function writeWord(machine: StoredMachine, word: string): Promise<void> {
  for (const name of VOLUME_JOBS) await runInJob(machine, name, `echo ${word} ${name} > /data/word`);
}

export async function runVolumeJobs(machine: StoredMachine): Promise<void> {
  for (const name of [...VOLUME_JOBS, 'cache']) {
    writeFiles(machine.hosts.shared, { 'volume.hcl': volumeOf(name), 'job.hcl': jobOf(name) });
    await machine.steppe('volume create /run/shared/volume.hcl');
    if (name !== 'cache') await machine.steppe('job run -detach /run/shared/job.hcl');
  }
  await writeWord(machine, 'saved');
}

/** Changes both volumes after their backup, and holds that of `pictures`, as a restore does first. */
export async function beginRestore(machine: StoredMachine): Promise<void> {
  await writeWord(machine, 'later');
  const volumes = await machine.read<{ ID: string; Name: string; NodeID: string }[]>('/v1/volumes?type=host');
  const held = volumes.find(({ Name }) => Name === 'pictures');
  assert.ok(held);
  await machine.steppe(
    `operator api -X PUT '/v1/client/volume/pictures/hold?node_id=${held.NodeID}&volume_id=${held.ID}'`,
  );
}
