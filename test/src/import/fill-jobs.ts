import { expect } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { ApiClient } from '../kit/api-client.js';
import { read, write, type Api } from './api-objects.js';

export const PAYLOAD = 'a payload, a payload, a payload\n';

const task = (script: string, rest = ''): string => `
  task "main" {
    driver = "raw_exec"
    config {
      command = "/bin/sh"
      args    = ["-c", "${script}"]
    }
    resources {
      cpu    = 10
      memory = 32
    }
    ${rest}
  }`;

const STAYS = 'exec sleep 900';

const job = (id: string, settings: string, group: string): string =>
  `job "${id}" {\n${settings}\ngroup "g" {\nephemeral_disk { size = 101 }\n${group}\n}\n}\n`;

/** Nomad does not place it, because it has no Consul. */
const web = (release: number): string =>
  job(
    'web',
    `namespace = "shop"
     meta { release = "${release}" }`,
    `network {
       port "http" {}
     }
     scaling { max = 3 }
     service {
       name     = "web"
       port     = "http"
       provider = "consul"
     }
     ${task(STAYS)}`,
  );

const convert = (payload: string): string =>
  job(
    'convert',
    `type = "batch"\nparameterized {\npayload = "${payload}"\nmeta_required = ["format"]\n}`,
    task(STAYS, 'dispatch_payload { file = "input" }'),
  );

const OTHERS = [
  job(
    'db',
    // Without a deployment, the job does not become stable in the middle of a test.
    'namespace = "shop"\nupdate { max_parallel = 0 }',
    `volume "data" {
       type   = "host"
       source = "data"
       sticky = true
     }
     ${task(STAYS)}`,
  ),
  job('monitor', 'type = "system"\nupdate { max_parallel = 0 }', task(STAYS)),
  job('finished', 'type = "batch"', task('true')),
  job('unfinished', 'type = "batch"', task(STAYS)),
  job('stopped', 'update { max_parallel = 0 }', task(STAYS)),
  job('leap-day', 'type = "batch"\nperiodic { crons = ["0 0 0 29 2 * 2096"] }', task('true')),
  convert('required'),
];

async function submit(nomad: Api, Source: string): Promise<void> {
  const Job = await write<{ readonly Namespace: string }>(nomad, '/v1/jobs/parse', {
    JobHCL: Source,
    Canonicalize: true,
  });
  const Submission = { Source, Format: 'hcl2', VariableFlags: { owner: 'ada' } };
  await write(nomad, `/v1/jobs?namespace=${Job.Namespace}`, { Job: { ...Job, Region: 'one' }, Submission });
}

/** The status of each job. Launches and dispatched jobs are named `PARENT/child`. */
export async function jobStatuses(api: Api): Promise<Readonly<Record<string, string>>> {
  const jobs = await read<{ readonly ID: string; readonly Status: string }[]>(api, '/v1/jobs?namespace=*');
  return Object.fromEntries(jobs.map(({ ID, Status }) => [ID.replace(/\/.*/, '/child'), Status]));
}

/** Submits jobs of every type, and waits until they no longer change. @returns the ID of the dispatched job */
export async function fillJobs(nomad: Api): Promise<string> {
  for (const source of OTHERS) await submit(nomad, source);
  for (let release = 0; release < 9; release += 1) {
    await submit(nomad, web(release));
    if (release === 6)
      await write(nomad, '/v1/job/web/stable?namespace=shop', { JobID: 'web', JobVersion: 6, Stable: true });
    // The tag keeps this version beyond the six newest.
    if (release === 1)
      await write(nomad, '/v1/job/web/versions/golden/tag?namespace=shop', { Version: 1, Description: 'Good' });
  }
  // Marking an earlier version makes it the current one again.
  await submit(nomad, convert('optional'));
  await write(nomad, '/v1/job/convert/stable', { JobID: 'convert', JobVersion: 0, Stable: true });
  await write(nomad, '/v1/job/leap-day/periodic/force');
  const { DispatchedJobID } = await write<{ readonly DispatchedJobID: string }>(nomad, '/v1/job/convert/dispatch', {
    Payload: btoa(PAYLOAD),
    Meta: { format: 'png' },
  });
  await new ApiClient(nomad.url, nomad.token).json('/v1/job/stopped', { method: 'DELETE' });
  await eventually(async () => {
    expect(await jobStatuses(nomad)).toMatchObject({
      db: 'running',
      monitor: 'running',
      finished: 'dead',
      unfinished: 'running',
      stopped: 'dead',
      'leap-day/child': 'dead',
      'convert/child': 'running',
    });
    expect(await read(nomad, '/v1/job/finished/allocations')).toMatchObject([{ ClientStatus: 'complete' }]);
    expect(await read(nomad, '/v1/volumes/claims?namespace=shop')).toHaveLength(1);
  });
  return DispatchedJobID;
}
