import { afterEach, describe, expect, test } from '@jest/globals';
import { withSettings, type AgentConfig, type Layer } from '@steppe/config';
import { request as httpsRequest } from 'node:https';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { startDevAgent, startServerAgent, type TestAgent } from '../kit/test-agent.js';

let agent: TestAgent | undefined;
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}`, import.meta.url));
const tls = (name: string): Layer => ({
  tls: { http: true, caFile: fixture('ca.pem'), certFile: fixture(`${name}.pem`), keyFile: fixture(`${name}-key.pem`) },
});

/** The status of an HTTPS request that requires a certificate for `server.global.nomad`. */
const fetchStatus = (port: number): Promise<number> =>
  new Promise((resolve, reject) => {
    const options = {
      host: '127.0.0.1',
      port,
      path: '/v1/agent/health',
      ca: readFileSync(fixture('ca.pem')),
      servername: 'server.global.nomad',
      agent: false as const,
    };
    httpsRequest(options, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    })
      .once('error', reject)
      .end();
  });

describe('PUT /v1/agent/reload', () => {
  test('changes the log level and logs which settings changed and which need a restart', async () => {
    let next: AgentConfig | undefined;
    let reads = 0;
    const started = await startDevAgent({
      readConfig: async () => {
        reads += 1;
        if (next === undefined) throw new Error('Error loading x.hcl: At 1:1: bad');
        return next;
      },
    });
    agent = started;
    next = { ...withSettings(started.config, { logLevel: 'WARN', region: 'elsewhere' }) };
    expect(await started.request('/v1/agent/reload', { method: 'PUT' })).toMatchObject({ status: 200, text: '' });
    expect(reads).toBe(1);
    const before = started.log.length;
    await started.request('/v1/agent/health');
    expect(started.log.slice(before)).toEqual([]);
    expect(started.log.join('')).toMatch(/log level changed: from=debug to=warn/);
    expect((await started.request('/v1/agent/self')).json()).toMatchObject({ config: { LogLevel: 'WARN' } });

    next = withSettings(started.config, { logLevel: 'INFO', region: 'elsewhere' });
    await started.request('/v1/agent/reload', { method: 'POST' });
    expect(started.log.join('')).toMatch(/configuration reloaded: changed=\["log_level"\] needs_restart=/);
  });

  test('an invalid configuration is an error that names the file, and changes nothing', async () => {
    agent = await startDevAgent({ readConfig: () => Promise.reject(new Error('Error loading x.hcl: At 1:1: bad')) });
    expect(await agent.request('/v1/agent/reload', { method: 'PUT' })).toMatchObject({
      status: 500,
      text: 'reloading config failed: Error loading x.hcl: At 1:1: bad',
    });
    expect(agent.log.join('')).toContain(
      'failed to read configuration, keeping the current one: error="Error loading x.hcl: At 1:1: bad"',
    );
    expect((await agent.request('/v1/agent/self')).json()).toMatchObject({ config: { LogLevel: 'DEBUG' } });
  });

  test('replaces certificates without changing the port', async () => {
    let settings = tls('server-wrong-region');
    const started = await startServerAgent({
      settings,
      readConfig: async () => withSettings(started.config, settings),
    });
    agent = started;
    const port = started.agent.httpAddresses[0]?.port ?? 0;
    await expect(fetchStatus(port)).rejects.toThrow(/altnames/);
    settings = tls('server-global');
    await started.agent.reload();
    expect(await fetchStatus(port)).toBe(200);
  });

  test('unreadable certificates fail the reload, and the old ones stay in use', async () => {
    let settings = tls('server-global');
    const started = await startServerAgent({
      settings,
      readConfig: async () => withSettings(started.config, settings),
    });
    agent = started;
    settings = { tls: { certFile: '/nowhere.pem' } };
    await expect(started.agent.reload()).rejects.toThrow('tls.cert_file: cannot read /nowhere.pem');
    expect(await fetchStatus(started.agent.httpAddresses[0]?.port ?? 0)).toBe(200);
  });

  test('scheduler workers follow the configuration; invalid values are logged and ignored', async () => {
    let settings: Layer = { server: { numSchedulers: 1 } };
    const started = await startDevAgent({ readConfig: async () => withSettings(started.config, settings) });
    agent = started;
    await started.agent.reload();
    const count = async () =>
      ((await started.request('/v1/agent/schedulers')).json() as { schedulers: unknown[] }).schedulers.length;
    expect(await count()).toBe(1);
    settings = { server: { numSchedulers: 100_000 } };
    await started.agent.reload();
    expect(await count()).toBe(1);
    expect(started.log.join('')).toContain('received invalid arguments for scheduler pool reload; ignoring');
  });
});
