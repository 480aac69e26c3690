// Deploys an app behind the ingress while visitors use it, and counts the requests that fail.
import type { BuiltAgent } from '@steppe/test/kit';
import { eventually } from '@steppe/testing';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

const APP = 'bystander';
const DOMAIN = `${APP}.example.test`;
const PROGRAM = `require('http').createServer((_, response) => setTimeout(() => response.end(process.env.VERSION), 50)).listen(process.env.NOMAD_PORT_http)`;

/**
 * The job has the canary, the check and the shutdown delay that `steppe deploy` gives an app. It has one instance, because
 * the ingress would repeat a failed request on another.
 */
function jobOf(version: string): object {
  const service = {
    Name: APP,
    Provider: 'nomad',
    PortLabel: 'http',
    Tags: ['traefik.enable=true', `traefik.http.routers.steppe_default_${APP}.rule=Host(\`${DOMAIN}\`)`],
    CanaryTags: ['canary'],
    Checks: [{ Type: 'http', Path: '/', Interval: 2e9, Timeout: 2e9 }],
  };
  const task = {
    Name: 'app',
    Driver: 'raw_exec',
    Config: { command: process.execPath, args: ['-e', PROGRAM] },
    Env: { VERSION: version },
    Resources: { CPU: 1, MemoryMB: 100 },
  };
  const group = {
    Name: 'web',
    ShutdownDelay: 5e9,
    Update: { Canary: 1, AutoPromote: true, MaxParallel: 1, MinHealthyTime: 1e9 },
    EphemeralDisk: { SizeMB: 101 },
    Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
    Services: [service],
    Tasks: [task],
  };
  return { ID: APP, Meta: { steppe_deploy: 'true' }, TaskGroups: [group] };
}

/** Resolves with the version that has answered, or with `undefined` if the request has failed. */
const visit = (): Promise<string | undefined> =>
  new Promise((resolve) => {
    get(
      { host: '127.0.0.1', rejectUnauthorized: false, headers: { host: DOMAIN } },
      (response) =>
        void text(response).then(
          (body) => resolve(response.statusCode === 200 ? body : undefined),
          () => resolve(undefined),
        ),
    ).on('error', () => resolve(undefined));
  });

/** Resolves when only the new version runs, and the ingress routes to it. */
async function deploy(server: BuiltAgent, version: string): Promise<void> {
  await server.json('/v1/jobs', { method: 'PUT', body: { Job: jobOf(version) } });
  const { Version } = await server.json<{ readonly Version: number }>(`/v1/job/${APP}`);
  const isDone = async (): Promise<boolean> => {
    const all = await server.json<{ ClientStatus: string; JobVersion: number }[]>(`/v1/job/${APP}/allocations`);
    const running = all.filter(({ ClientStatus }) => ClientStatus === 'running');
    return running.length === 1 && running.every(({ JobVersion }) => JobVersion === Version);
  };
  await eventually(async () => {
    await pause(250);
    if (!(await isDone()) || (await visit()) !== version) throw new Error(`the version ${version} does not serve yet`);
  });
}

/** @returns the cells of a row: the requests during a deployment, those that have failed, and its duration */
export async function measureDeployment(server: BuiltAgent): Promise<readonly string[]> {
  await deploy(server, 'old');
  const visits: Promise<string | undefined>[] = [];
  const visitors = setInterval(() => visits.push(visit()), 50);
  const startMs = performance.now();
  await deploy(server, 'new').finally(() => clearInterval(visitors));
  const seconds = (performance.now() - startMs) / 1_000;
  const failed = (await Promise.all(visits)).filter((version) => version === undefined);
  await server.json(`/v1/job/${APP}?purge=true`, { method: 'DELETE' });
  return [`${visits.length}`, `${failed.length}`, `${seconds.toFixed(1)} s`];
}
