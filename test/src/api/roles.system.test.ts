import { afterEach, describe, expect, test } from '@jest/globals';
import { RPC_HOLD_MS } from '@steppe/region/internal';
import { closedPort, eventually } from '@steppe/testing';
import type { Layer } from '@steppe/config';
import { ObservedClock } from '../kit/observed-clock.js';
import { startDevAgent, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

const running: TestAgent[] = [];
const started = async (agent: Promise<TestAgent>): Promise<TestAgent> => {
  running.push(await agent);
  return agent;
};
afterEach(async () => {
  for (const agent of running.splice(0).toReversed()) await agent.stop();
});

describe('an agent without the client role', () => {
  test('reports the health of a server only', async () => {
    const agent = await started(startServerAgent());
    expect((await agent.request('/v1/agent/health')).text).toBe('{"server":{"message":"ok","ok":true}}');
    expect(await agent.request('/v1/agent/health?type=client')).toMatchObject({
      status: 500,
      text: '{"client":{"ok":false,"message":"client not enabled"}}',
    });
  });

  test('has no server list and no client statistics', async () => {
    const agent = await started(startServerAgent());
    for (const method of ['GET', 'PUT']) {
      expect(await agent.request('/v1/agent/servers', { method })).toMatchObject({
        status: 501,
        text: 'Invalid method',
      });
    }
    expect((await agent.request('/v1/agent/self')).json()).not.toHaveProperty('stats.client');
  });
});

describe('with settings', () => {
  test('starts as many workers as there are CPUs for the configured schedulers, and rejects other methods', async () => {
    const { availableParallelism } = await import('node:os');
    const count = availableParallelism();
    const server = { numSchedulers: count, enabledSchedulers: ['_core', 'batch'] };
    const agent = await started(startServerAgent({ settings: { server } }));
    const { schedulers } = (await agent.request('/v1/agent/schedulers')).json() as {
      schedulers: { enabled_schedulers: string[] }[];
    };
    expect(schedulers.map((worker) => worker.enabled_schedulers.toSorted())).toEqual(
      Array.from({ length: count }, () => ['_core', 'batch']),
    );
    for (const path of ['/v1/agent/schedulers', '/v1/agent/schedulers/config']) {
      expect(await agent.request(path, { method: 'FOO' })).toMatchObject({ status: 405, text: 'Invalid method' });
    }
  });

  test('shows secrets as empty when unset and redacted when set', async () => {
    const { Secret } = await import('@steppe/domain');
    const secret = () => new Secret('s3cr3t');
    type Shown = { config: { ACL: object; Consuls: object[]; Telemetry: object } };
    const shown = async (settings: Layer) => {
      const agent = await started(startServerAgent({ settings }));
      const { config } = (await agent.request('/v1/agent/self')).json() as Shown;
      return [config.ACL, config.Consuls[0], config.Telemetry];
    };
    const fields = (value: string) => [{ ReplicationToken: value }, { Token: value }, { CirconusAPIToken: value }];
    expect(await shown({})).toMatchObject(fields(''));
    expect(
      await shown({
        acl: { replicationToken: secret() },
        consul: [{ name: 'default', settings: { token: secret() } }],
        telemetry: { circonusApiToken: secret() },
      }),
    ).toMatchObject(fields('<redacted>'));
  });

  test('serves every address and adds the configured headers to all API responses', async () => {
    const agent = await started(
      startServerAgent({
        settings: { addresses: { http: '127.0.0.1 127.0.0.2' }, httpApiResponseHeaders: { foo: 'bar' } },
      }),
    );
    expect(agent.agent.httpAddresses.map(({ host }) => host)).toEqual(['127.0.0.1', '127.0.0.2']);
    for (const { host, port } of agent.agent.httpAddresses) {
      const [api, root] = await Promise.all(
        ['/v1/agent/nothing-like-it', '/v1/agent/join'].map((path) => fetch(`http://${host}:${port}${path}`)),
      );
      expect([api?.status, api?.headers.get('foo')]).toEqual([404, null]);
      expect([root?.status, root?.headers.get('foo')]).toEqual([405, 'bar']);
    }
  });
});

describe('an agent without the server role', () => {
  test('streams its own log lines in its monitor', async () => {
    const worker = await started(startWorkerAgent());
    const leave = new AbortController();
    const { body } = await fetch(`${worker.url}/v1/agent/monitor?log_level=debug&plain=true`, { signal: leave.signal });
    const reader = body?.getReader();
    await worker.request('/v1/agent/health?from=worker');
    let text = '';
    while (!text.includes('from=worker')) text += Buffer.from((await reader?.read())?.value ?? []).toString();
    leave.abort();
    expect(text).toMatch(/\[DEBUG\] http: request complete: .*from=worker/);
  });

  test('reports the health of a client only', async () => {
    const server = await started(startServerAgent());
    const worker = await started(startWorkerAgent({ settings: { client: { servers: [await rpcAddress(server)] } } }));
    await waitForNode(server);
    expect((await worker.request('/v1/agent/health')).text).toBe('{"client":{"message":"ok","ok":true}}');
    expect(await worker.request('/v1/agent/health?type=server')).toMatchObject({
      status: 500,
      text: '{"server":{"ok":false,"message":"server not enabled"}}',
    });
  });

  test('is not healthy until it has registered, and says why', async () => {
    const address = await closedPort();
    const worker = await started(startWorkerAgent({ settings: { client: { servers: [address] } } }));
    await eventually(async () => {
      const { status, text } = await worker.request('/v1/agent/health');
      expect([status, text]).toEqual([500, expect.stringMatching(/the node is not registered: .*connection refused/)]);
    });
  });

  test('rejects requests that need a server, whatever the method', async () => {
    const worker = await started(startWorkerAgent());
    const rows: readonly (readonly [string, string, number, string])[] = [
      ['PUT', '/v1/agent/join?address=x', 501, 'Invalid method'],
      ['PUT', '/v1/agent/force-leave?node=x', 501, 'Invalid method'],
      ['GET', '/v1/agent/keyring/list', 501, 'Invalid method'],
      ...['GET', 'PUT', 'POST', 'DELETE'].flatMap((method) =>
        ['/v1/agent/schedulers', '/v1/agent/schedulers/config'].map(
          (path) => [method, path, 400, 'Server only endpoint'] as const,
        ),
      ),
    ];
    for (const [method, path, status, text] of rows) {
      expect({ method, path, ...(await worker.request(path, { method })) }).toMatchObject({
        method,
        path,
        status,
        text,
      });
    }
  });

  test('accepts only reachable servers in a new list, and keeps the old list if there are none', async () => {
    const [first, second] = [await started(startServerAgent()), await started(startServerAgent())];
    const [own, other] = [await rpcAddress(first), await rpcAddress(second)];
    const worker = await started(startWorkerAgent({ settings: { client: { servers: [own] } } }));
    await waitForNode(first);
    const servers = async () => (await worker.request('/v1/agent/servers')).json() as readonly string[];
    const set = (...addresses: readonly string[]) =>
      worker.request(`/v1/agent/servers?${addresses.map((each) => `address=${each}`).join('&')}`, { method: 'PUT' });
    const closed = [await closedPort(), await closedPort()];
    const refused = await set(...closed);
    expect(refused.status).toBe(400);
    for (const address of closed) expect(refused.text).toContain(address);
    expect(await servers()).toEqual([own]);
    expect(await set(...closed, other)).toMatchObject({ status: 200, text: '' });
    expect(await servers()).toEqual([other]);
  });

  test('forwards cluster requests to its server, and reports an error without one', async () => {
    const alone = await started(startWorkerAgent());
    expect(await alone.request('/v1/agent/members')).toMatchObject({ status: 500, text: 'no servers' });
    expect((await alone.request('/v1/agent/health')).text).toBe('{"client":{"ok":false,"message":"no known servers"}}');
    const server = await started(startServerAgent());
    const worker = await started(startWorkerAgent({ settings: { client: { servers: [await rpcAddress(server)] } } }));
    for (const path of ['/v1/agent/members', '/v1/status/leader', '/v1/status/peers', '/v1/regions']) {
      expect((await worker.request(path)).text).toBe((await server.request(path)).text);
    }
    const node = await waitForNode(server);
    expect((await worker.request('/v1/nodes')).json()).toMatchObject([{ ID: node }]);
    expect((await worker.request(`/v1/node/${node}`)).json()).toMatchObject({ ID: node });
    expect((await worker.request('/v1/agent/self')).json()).toMatchObject({
      member: { Name: '', Addr: null, Tags: null },
      stats: { client: { node_id: node } },
    });
    expect((await worker.request('/v1/agent/host')).status).toBe(403);
  });

  test('the server lists a stopped worker as known but unreachable', async () => {
    const server = await started(startServerAgent({ settings: { enableDebug: true } }));
    const worker = await started(startWorkerAgent({ settings: { client: { servers: [await rpcAddress(server)] } } }));
    const node = await waitForNode(server);
    await worker.stop();
    await eventually(async () => {
      expect(await server.request(`/v1/agent/host?node_id=${node}`)).toMatchObject({
        status: 404,
        text: 'No path to node',
      });
    });
  });
});

describe('the enable_debug setting', () => {
  test.each([
    ['denies debugging', false, 403],
    ['allows debugging', true, 200],
  ])('%s: enable_debug %s gives %i while ACLs are off', async (_, enableDebug, status) => {
    const agent = await started(startServerAgent({ settings: { enableDebug } }));
    for (const path of ['/v1/agent/host', '/v1/agent/pprof/cmdline', '/v1/agent/pprof/heapsnapshot']) {
      const reply = await agent.request(path);
      expect(reply.status).toBe(status);
      if (status === 403) expect(reply.text).toBe('Permission denied');
    }
  });
});

describe('a region without a leader', () => {
  test('the server runs and reports that there is no leader', async () => {
    // Nomad waits for a leader. With this clock, such a wait would never end.
    const clock = new ObservedClock([RPC_HOLD_MS]);
    const agent = await started(startServerAgent({ clock, settings: { server: { bootstrapExpect: 3 } } }));
    expect(await agent.request('/v1/agent/health')).toMatchObject({
      status: 500,
      text: '{"server":{"ok":false,"message":"No cluster leader"}}',
    });
    expect(await agent.request('/v1/agent/health?stale')).toMatchObject({
      status: 500,
      text: '{"server":{"ok":false,"message":"no leader"}}',
    });
    expect((await agent.request('/v1/status/leader?stale')).text).toBe('""');
    const nodes = await agent.request('/v1/nodes?stale');
    expect([nodes.text, nodes.headers.get('x-nomad-knownleader')]).toEqual(['[]', 'false']);
  });
});

describe('gossip keys', () => {
  test('can be installed, used and removed', async () => {
    const [k1, k2] = [Buffer.alloc(32, 1).toString('base64'), Buffer.alloc(16, 2).toString('base64')];
    const { Secret } = await import('@steppe/domain');
    const agent = await started(startDevAgent({ settings: { server: { encrypt: new Secret(k1) } } }));
    const list = async () =>
      ((await agent.request('/v1/agent/keyring/list')).json() as { Keys: Record<string, number> }).Keys;
    const change = (operation: string, key: string) =>
      agent.request(`/v1/agent/keyring/${operation}`, { method: 'PUT', body: JSON.stringify({ Key: key }) });
    expect(await list()).toEqual({ [k1]: 1 });
    expect((await change('install', k2)).json()).toEqual({ Keys: {}, Messages: {}, NumNodes: 1 });
    expect(await list()).toEqual({ [k1]: 1, [k2]: 1 });
    expect((await change('remove', k1)).status).toBe(500);
    expect((await change('use', k2)).status).toBe(200);
    expect((await change('remove', k1)).status).toBe(200);
    expect(await list()).toEqual({ [k2]: 1 });
    expect((await agent.request('/v1/agent/self')).json()).toMatchObject({ stats: { serf: { encrypted: 'true' } } });
  });
});

/** The RPC address that a server advertises to its clients. */
async function rpcAddress(server: TestAgent): Promise<string> {
  const { Members } = (await server.request('/v1/agent/members')).json() as {
    Members: { Tags: { rpc_addr: string; port: string } }[];
  };
  return `${Members[0]?.Tags.rpc_addr}:${Members[0]?.Tags.port}`;
}

/** Waits with a blocking query for a node to register and returns its id. */
async function waitForNode(server: TestAgent): Promise<string> {
  let index = 1;
  for (;;) {
    const reply = await server.request(`/v1/nodes?index=${index}&wait=10s`);
    const [node] = reply.json() as { ID: string; Status: string }[];
    if (node?.Status === 'ready') return node.ID;
    index = Number(reply.headers.get('x-nomad-index'));
  }
}
