import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createExtendedCluster } from './extended-cluster.js';

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

const cluster = createExtendedCluster({ examples: { 'acl-resource': '' }, withAcls: true });
const server = cluster.agent('server');
const CLERK = 'invoice "acme-*" { policy = "write" }\ninvoice "acme-13" { policy = "deny" }\n';
const AGENTS = ['server', 'worker'] as const;
let clerk: Token;

const put = <T>(path: string, body: object): Promise<T> => server.json<T>(path, { method: 'PUT', body });
const newToken = (links: object): Promise<Token> => put('/v1/acl/token', { Type: 'client', ...links });

function writeFile(rules: string): string {
  const file = join(cluster.directory, 'policy.hcl');
  writeFileSync(file, rules);
  return file;
}

/** The statuses of approving three invoices, through the server and through the worker. */
const approvals = (token: string): Promise<number[]> =>
  Promise.all(
    AGENTS.flatMap((via) =>
      ['acme-1', 'acme-13', 'other'].map(
        async (id) =>
          (await cluster.agent(via).request(`/v1/acme/invoice/${id}/approve`, { method: 'PUT', token })).status,
      ),
    ),
  );
const OF_CLERKS = [200, 403, 403, 200, 403, 403];

beforeAll(async () => {
  await cluster.start();
  expect(await server.command('acl policy apply', 'clerk', writeFile(CLERK))).toMatchObject({ code: 0 });
  await put('/v1/acl/policy/agents', { Name: 'agents', Rules: 'agent { policy = "read" }' });
  clerk = await newToken({ Policies: ['clerk', 'agents'] });
});
afterAll(() => cluster.stop());

test('tokens and roles get the capabilities of their policies, and management tokens pass', async () => {
  await put('/v1/acl/role', { Name: 'clerks', Policies: [{ Name: 'clerk' }] });
  expect(await approvals(clerk.SecretID)).toEqual(OF_CLERKS);
  expect(await approvals((await newToken({ Roles: [{ Name: 'clerks' }] })).SecretID)).toEqual(OF_CLERKS);
  expect(await approvals(server.token)).toEqual(OF_CLERKS.map(() => 200));
  expect(await approvals('')).toEqual(OF_CLERKS.map(() => 403));
});

test('a task gets the capabilities of the policies of its job', async () => {
  await put('/v1/acl/policy/billing', {
    Name: 'billing',
    Rules: CLERK,
    JobACL: { Namespace: 'default', JobID: 'billing' },
  });
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', 'exec sleep 600'] },
    Resources: { CPU: 1, MemoryMB: 10 },
    Identity: { File: true },
  };
  await put('/v1/jobs', {
    Job: { ID: 'billing', TaskGroups: [{ Name: 'g', EphemeralDisk: { SizeMB: 101 }, Tasks: [task] }] },
  });
  await eventually(async () => {
    const [{ ID }] = await server.json<readonly [{ readonly ID: string }]>('/v1/job/billing/allocations');
    const token = readFileSync(join(cluster.directory, 'worker/alloc', ID, 'main/secrets/nomad_token'), 'utf8');
    expect(token).not.toBe('');
    expect(await approvals(token)).toEqual(OF_CLERKS);
  });
  await server.json('/v1/job/billing', { method: 'DELETE' });
  await eventually(async () => {
    expect(await server.json('/v1/job/billing/allocations')).toMatchObject([{ ClientStatus: 'complete' }]);
  });
});

test('a policy with an unknown capability is refused', async () => {
  const { code, text } = await server.command(
    'acl policy apply',
    'bad',
    writeFile('invoice "*" { capabilities = ["aprove"] }'),
  );
  expect([code, text]).toEqual([1, expect.stringContaining('unknown capability "aprove"; did you mean "approve"?')]);
});

test('acl explain names the rule that decides, for a route or a check', async () => {
  const ofRoute = await server.command(
    'acl explain',
    `-accessor=${clerk.AccessorID}`,
    '-method=PUT',
    '-path=/v1/acme/invoice/acme-13/approve',
  );
  expect(ofRoute.text).toContain(
    'ResourceOp(invoice, acme-13, approve): no, denied by invoice "acme-13" (policy "clerk", line 2)',
  );
  const ofFile = await server.command(
    'acl explain',
    `-policy=${writeFile(CLERK)}`,
    'ResourceOp',
    'invoice',
    'other',
    'view',
  );
  expect(ofFile.text).toContain('invoice "other" { capabilities = ["view"] }');
});

test('the other rules of a token keep working without the extension, and its own rules return with it', async () => {
  const source = readFileSync(join(cluster.directory, 'acl-resource.mjs'), 'utf8');
  const restartWith = async (text: string): Promise<void> => {
    cluster.write('acl-resource.mjs', text);
    for (const role of AGENTS) await cluster.agent(role).restart();
  };
  await restartWith('export default () => [];');
  for (const via of AGENTS)
    await eventually(() => cluster.agent(via).json('/v1/agent/self', { token: clerk.SecretID }));
  expect(await approvals(clerk.SecretID)).toEqual(OF_CLERKS.map(() => 404));
  await restartWith(source);
  await eventually(async () => {
    expect(await approvals(clerk.SecretID)).toEqual(OF_CLERKS);
    expect(server.program.output).toMatch(
      /stored policies apply to an added resource: resource=invoice policies=.*clerk/,
    );
  });
});
