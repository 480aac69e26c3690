import { eventually } from '@steppe/testing';
import { deepEqual, equal, ok } from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { driven, numbered, observed, type Activities, type Activity } from './activity.js';
import type { ProbedRegion } from './probed-region.js';

/** In the API's nanoseconds. */
export const SECOND = 1e9;

export const task = (rest: object = {}, script = 'echo started; exec sleep 1000000'): object => ({
  Name: 'main',
  Driver: 'raw_exec',
  Config: { command: '/bin/sh', args: ['-c', script] },
  Resources: { CPU: 1, MemoryMB: 32 },
  LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
  ...rest,
});

export const template = (name: string, EmbeddedTmpl: string, rest: object = {}): object => ({
  DestPath: `local/${name}`,
  EmbeddedTmpl,
  ChangeMode: 'noop',
  Splay: 0,
  Wait: { Min: SECOND / 100, Max: SECOND / 10 },
  ...rest,
});

/** Has the default provider, which allows all types of checks. The node runs them itself unless it uses Consul. */
export const service = (Name: string, rest: object = {}): object => ({
  Name,
  PortLabel: 'http',
  ...rest,
});

async function register({ server }: ProbedRegion, ID: string, group: object, rest: object = {}): Promise<void> {
  const defaults = { Name: 'main', EphemeralDisk: { SizeMB: 20 }, Networks: [{ DynamicPorts: [{ Label: 'http' }] }] };
  await server.json('PUT', '/v1/jobs', { Job: { ID, TaskGroups: [{ ...defaults, ...group }], ...rest } });
}

const runningAllocation = ({ server }: ProbedRegion, job: string): Promise<string> =>
  eventually(async () => {
    const all = await server.json<{ ID: string; ClientStatus: string }[]>('GET', `/v1/job/${job}/allocations`);
    const found = all.find(({ ClientStatus }) => ClientStatus === 'running');
    ok(found, `${job} is not running: ${JSON.stringify(all)}`);
    return found.ID;
  });

/** Registers a service job with one group, by default without deployments. @returns the ID of its running allocation */
export async function runJob(region: ProbedRegion, id: string, group: object): Promise<string> {
  await register(region, id, { Update: { MaxParallel: 0 }, ...group });
  return runningAllocation(region, id);
}

const directoryOf = (region: ProbedRegion, allocId: string): string =>
  join(region.cluster.directory, 'client/alloc', allocId);

export const readAllocFile = (region: ProbedRegion, allocId: string, path: string): Promise<string> =>
  readFile(join(directoryOf(region, allocId), path), 'utf8');

export const collectJob = (region: ProbedRegion, job: string, allocId: string): Promise<void> =>
  eventually(async () => {
    await region.server.json('PUT', '/v1/system/gc');
    deepEqual(await region.server.json('GET', `/v1/jobs?prefix=${job}`), []);
    ok(!existsSync(directoryOf(region, allocId)), `the client still has the allocation of ${job}`);
  });

/** Gives a task's hooks something to set up and release. */
const equipment = (name: string): object => ({
  Services: [
    service(name, { Checks: [{ Type: 'script', Command: 'true', Interval: 60 * SECOND, Timeout: 60 * SECOND }] }),
  ],
  Templates: [template('peers', `{{ range nomadService "${name}" }}{{ .Port }}{{ end }}`)],
  Identities: [{ Name: 'extra', Audience: ['test'], File: true, TTL: 3_600 * SECOND }],
});

/** Restarts of tasks, and jobs from their registration until both agents have collected them. */
export async function startJobs(region: ProbedRegion, copies: number): Promise<Activities> {
  const { server } = region;
  // A finished allocation may be collected before anyone sees it, so its task leaves a receipt.
  const script = 'printf %s "$NOMAD_ALLOC_ID" > "$NOMAD_META_receipt"';
  await register(
    region,
    'batch',
    { Tasks: [task(equipment('batch'), script)] },
    { Type: 'batch', ParameterizedJob: { MetaRequired: ['receipt'] } },
  );
  return {
    ...(await startRestarts(region, copies)),
    'dispatched jobs': driven(async (serial) => {
      const receipt = join(region.cluster.directory, `receipt-${serial}`);
      const { DispatchedJobID: id } = await server.json<{ DispatchedJobID: string }>('PUT', '/v1/job/batch/dispatch', {
        Meta: { receipt },
      });
      await eventually(async () => ok(await readFile(receipt, 'utf8')));
      await collectJob(region, id, await readFile(receipt, 'utf8'));
      await rm(receipt);
    }, copies),
    'deployed jobs': driven(async (serial) => {
      const id = `web-${serial}-job`;
      const Update = { MaxParallel: 1, MinHealthyTime: SECOND / 100, HealthCheck: 'checks' };
      const allocId = await runJob(region, id, { Update, Tasks: [task(equipment(id))] });
      await eventually(async () => {
        equal((await server.json<{ Status: string }>('GET', `/v1/job/${id}/deployment`)).Status, 'successful');
      });
      await server.json('DELETE', `/v1/job/${id}`);
      await collectJob(region, id, allocId);
    }, copies),
  };
}

async function startRestarts(region: ProbedRegion, copies: number): Promise<Activities> {
  const names = numbered(Math.ceil(copies / 3), (i) => `task-${i}`);
  const start = async (job: string, operation: string, body: object): Promise<Activity> => {
    const allocId = await runJob(region, job, {
      RestartPolicy: { Attempts: 400, Interval: 5 * SECOND, Delay: SECOND / 100, Mode: 'delay' },
      Tasks: names.map((Name) => task({ Name, ...equipment(job) }, 'echo $$ >> local/pids; exec sleep 1000000')),
    });
    const activities = names.map((name) => {
      const started = observed(async () =>
        [await readAllocFile(region, allocId, `${name}/local/pids`)].filter(Boolean),
      );
      return async (): Promise<void> => {
        await started();
        // The process may run before the agent knows it.
        await eventually(() =>
          region.server.json('PUT', `/v1/client/allocation/${allocId}/${operation}`, {
            ...body,
            Task: name,
            TaskName: name,
          }),
        );
      };
    });
    return async () => (await Promise.all(activities.map((restart) => restart()))).length;
  };
  const [requested, crashed] = await Promise.all([
    start('restarted', 'restart', {}),
    start('crashing', 'signal', { Signal: 'SIGKILL' }),
  ]);
  return { 'requested restarts': requested, 'restarts after a crash': crashed };
}
