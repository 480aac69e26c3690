import { MANAGEMENT_TOKEN, type RegionOperator } from './region-operator.js';
import type { Release } from './releases.js';

export const READER_TOKEN = '0a0a0a0a-0000-4000-8000-000000000002';

/** A task that prints its pid and keeps running. */
export const lasting = (more = ''): string => `task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo pid $$; exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
      ${more}
    }`;

const BRIEF = `task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo finished"]
      }
    }`;

export const job = (id: string, settings: string, group: string): string => `job "${id}" {
  ${settings}
  group "g" {
    ${group}
  }
}
`;

export const webJob = (version: string): string =>
  job('web', '', `count = 2\n${lasting(`env { VERSION = "${version}" }\nidentity { file = true }`)}`);

const RICH = `update { min_healthy_time = "100ms" }
    network {
      port "http" {}
    }
    service {
      name     = "rich"
      provider = "nomad"
      port     = "http"
    }
    scaling { max = 3 }
    ${lasting(`template {
        destination = "local/setting"
        data        = "{{ with nomadVar \\"nomad/jobs/rich\\" }}{{ .setting }}{{ end }}"
      }`)}`;

/** The job files that a release has run, by id. */
export const jobFiles = (release: Release): Readonly<Record<string, string>> => ({
  web: webJob('1'),
  everywhere: job('everywhere', 'type = "system"', lasting()),
  once: job('once', 'type = "batch"', BRIEF),
  ...(release !== 'ae360ac' && {
    rich: job('rich', '', RICH),
    yearly: job('yearly', 'type = "batch"\nperiodic { crons = ["0 0 1 1 *"] }', BRIEF),
  }),
});

/** Fills a new region with the objects that its release has, and waits until the jobs run. */
export async function populate(
  region: RegionOperator,
  release: Release,
  checkout: string,
  nodes: number,
): Promise<void> {
  await region.bootstrapAcl(MANAGEMENT_TOKEN);
  await region.until<readonly { Status: string }[]>(
    '/v1/nodes',
    (all) => all.filter(({ Status }) => Status === 'ready').length === nodes,
  );
  await region.put('/v1/namespace/team', { Name: 'team', Description: 'stored' });
  await region.put('/v1/node/pool/spare', { Name: 'spare' });
  await region.put('/v1/acl/policy/reader', { Name: 'reader', Rules: 'namespace "default" { policy = "read" }' });
  await region.put('/v1/acl/role', { Name: 'readers', Policies: [{ Name: 'reader' }] });
  await region.put('/v1/acl/token', {
    AccessorID: '0b0b0b0b-0000-4000-8000-000000000002',
    SecretID: READER_TOKEN,
    Type: 'client',
    Roles: [{ Name: 'readers' }],
  });
  await region.put('/v1/acl/token/onetime', {});
  await region.put('/v1/operator/scheduler/configuration', { SchedulerAlgorithm: 'spread' });
  if (release !== 'ae360ac') await region.put('/v1/var/nomad/jobs/rich', { Items: { setting: 'stored' } });
  for (const [id, text] of Object.entries(jobFiles(release))) {
    await region.cli(checkout, ['job', 'run', '-detach', region.cluster.write(`${id}.job.hcl`, text)]);
  }
  await region.put('/v1/job/web/scale', { Target: { Group: 'g' }, Message: 'stored' });
  await region.allocations('web', 'running', 2);
  await region.allocations('everywhere', 'running', nodes);
  await region.allocations('once', 'complete', 1);
  if (release === 'ae360ac') return;
  await region.put('/v1/var/locked?lock-acquire', { Items: { a: 'b' }, Lock: { TTL: '1h' } });
  await region.put('/v1/volume/host/create', { Volume: { Name: 'data', PluginID: 'mkdir' } });
  await region.allocations('rich', 'running', 1);
  await region.until<readonly { Status: string }[]>('/v1/deployments', (all) =>
    all.every(({ Status }) => Status === 'successful'),
  );
}
