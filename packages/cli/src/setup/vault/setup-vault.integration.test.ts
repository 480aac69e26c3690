import { afterEach, expect, test } from '@jest/globals';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../../testing/scripted-agent.js';

let peer: ScriptedAgent | undefined;
afterEach(() => peer?.stop());

const start = async (script: Script): Promise<ScriptedAgent> => (peer = await startScriptedAgent(script));

test('nothing is written without consent', async () => {
  const vault = await start({ 'GET /v1/sys/seal-status': { sealed: false }, 'GET /v1/sys/auth': { data: {} } });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: 'root' };
  const { code, out } = await runInMemory(['setup', 'vault'], 'n\n', { isTerminal: true, environment });
  expect(code).toBe(1);
  expect(out).toContain('"jwks_url": "http://localhost:4646/.well-known/jwks.json"');
  expect(out).toContain('Create the JWT auth method "jwt-nomad"? [y/N]');
  expect(vault.seen().filter((request) => !request.startsWith('GET '))).toEqual([]);
});

test('-check lists the tasks without an identity', async () => {
  const Tasks = [
    { Name: 'bare', Vault: {} },
    { Name: 'fine', Vault: {}, Identities: [{ Name: 'vault_default' }] },
    { Name: 'plain', Vault: null },
  ];
  const agent = await start({
    'GET /v1/jobs': [{ ID: 'web', Namespace: 'shop', ParentID: '' }],
    'GET /v1/job/web': { TaskGroups: [{ Name: 'g', Tasks }] },
  });
  expect((await agent.run('setup vault', ['-check', '-verbose'])).out).toContain('web in the namespace shop: g.bare\n');
});

test.each([
  [['-y', '-json'], '-json needs -check'],
  [['-check', '-destroy'], '-destroy cannot be used with -check'],
  [['-y', '-jwks-url=file:///keys'], '-jwks-url must be a URL with http or https'],
  [['-y', '-jwks-ca-file=/nonexistent/ca.pem'], 'no such file or directory'],
])('%j is refused', async (flags, message) => {
  const agent = await start({});
  const environment = { VAULT_ADDR: agent.address };
  expect(await runInMemory(['setup', 'vault', ...flags], '', { environment })).toMatchObject({
    code: 1,
    error: expect.stringContaining(message),
  });
});

test('the refusal of a job that uses Vault names the command', async () => {
  const body = '1 error occurred:\n\t* Vault "default" not enabled but used in the job\n\n';
  const agent = await start({ 'PUT /v1/jobs': () => ({ status: 500, body }) });
  const { error } = await runInMemory(['job', 'run', `-address=${agent.address}`, '-'], 'job "web" {}');
  expect(error).toContain('`steppe setup vault` prepares Vault');
});
