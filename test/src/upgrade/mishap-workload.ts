// What the region with the app also stores from 0.7.0 on: a crash, the stack of a stuck server, and a rule whose extension is gone.
import { eventually, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import { appendFileSync, existsSync } from 'node:fs';
import type { SecureRegion } from './secure-region.js';

export const RULE = 'retired-policy';
export const STUCK_FUNCTION = 'spinForEver';

type Listed = Readonly<Record<'ID' | 'TaskGroup' | 'ClientStatus', string>>;

const SETTINGS = 'extension "mishaps" { module = "./mishaps.mjs" }\n';

const EXTENSION = `import { HttpRouteContribution } from '@steppe/agent/di';
import { JobAdmission } from '@steppe/extension';
import { ContainerModule } from 'inversify';

function ${STUCK_FUNCTION}() { for (;;); }

export default () => new ContainerModule(({ bind }) => {
  bind(JobAdmission).toConstantValue({ name: '${RULE}', admit: () => undefined });
  bind(HttpRouteContribution).toConstantValue({
    routes: [{ path: '/v1/acme/spin', methods: ['GET'], acl: undefined, handle: ${STUCK_FUNCTION} }],
  });
});
`;

export function loadMishaps(region: SecureRegion): void {
  writeFiles(region.path('server'), { 'mishaps.mjs': EXTENSION });
  appendFileSync(region.path('server/server.hcl'), SETTINGS);
}

export async function crashMail(region: SecureRegion): Promise<void> {
  const allocations = await region.request<readonly Listed[]>('/v1/job/shop/allocations');
  const mail = allocations.find(({ TaskGroup, ClientStatus }) => TaskGroup === 'mail' && ClientStatus === 'running');
  await region.steppe(`alloc signal -s SIGKILL ${mail?.ID}`);
  await eventually(async () => assert.match(await region.steppe('app status -name=shop'), /^Crashed[^]* mail /m));
  await eventually(async () => assert.match(await region.steppe('app status -name=shop'), /^mail +1 +1 /m));
}

/** Kills the server during a stall, and takes the extension out of its configuration. */
export async function killStuckServer(region: SecureRegion): Promise<void> {
  const stuck = assert.rejects(region.request('/v1/acme/spin'));
  await eventually(() => assert.ok(existsSync(region.path('server/server-data/logs/stall.json'))));
  process.kill(Number(region.read('server/server-data/agent.pid')), 'SIGKILL');
  await stuck;
  writeFiles(region.directory, { 'server/server.hcl': region.read('server/server.hcl').replace(SETTINGS, '') });
}
