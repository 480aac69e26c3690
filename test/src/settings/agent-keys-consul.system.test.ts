import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { nodeHost } from '@steppe/agent';
import { devAgentConfig, withSettings, type AgentConfig } from '@steppe/config';
import { createServerAgent } from '@steppe/server';
import { eventually, FakeConsul, ownLoopbackHost } from '@steppe/testing';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { embedAgent, embedSingleNode, embedWorker } from '../kit/configured-agent.js';

const cluster = new Cluster();
let consul: FakeConsul;
let address: string;
beforeEach(async () => {
  consul = new FakeConsul();
  address = await consul.listen();
});
afterEach(async () => {
  await cluster.stop();
  consul.close();
});

const block = (text = ''): string => `consul { address = "${address}" ${text} }`;
const requested = (part: string) => consul.requests.filter(({ path }) => path.includes(part));

/** The latest registrations, ordered by role and port. */
const registered = (count: number) =>
  eventually(() => {
    const bodies = new Map(requested('/register').map(({ body }) => [String(body?.['ID']), body]));
    expect(bodies.size).toBe(count);
    return [...bodies.keys()].toSorted().map((id) => bodies.get(id));
  });

test('an agent with both roles registers the services and checks that Nomad does, until it stops', async () => {
  const { agent, host } = await embedSingleNode(cluster, block());
  const service = (Name: string, tag: string, Port: number, check: object) => ({
    ID: expect.stringMatching(Name === 'nomad' ? /^_nomad-server-/ : /^_nomad-client-/),
    Name,
    Tags: [tag],
    Address: host,
    Port,
    Meta: { 'external-source': 'nomad', 'steppe-region': 'global' },
    Checks: [{ CheckID: expect.any(String), Interval: '10s', ...check }],
  });
  const health = `http://${host}:4646/v1/agent/health`;
  expect(await registered(4)).toEqual([
    service('nomad-client', 'http', 4646, {
      Name: 'Nomad Client HTTP Check',
      Timeout: '5s',
      HTTP: `${health}?type=client`,
    }),
    service('nomad', 'http', 4646, { Name: 'Nomad Server HTTP Check', Timeout: '5s', HTTP: `${health}?type=server` }),
    service('nomad', 'rpc', 4647, { Name: 'Nomad Server RPC Check', Timeout: '3s', TCP: `${host}:4647` }),
    service('nomad', 'serf', 4648, { Name: 'Nomad Server Serf Check', Timeout: '3s', TCP: `${host}:4648` }),
  ]);
  expect(requested('/catalog/')).toEqual([]);
  await agent.stop();
  await eventually(() => expect(consul.services.size).toBe(0));
});

test('the registration of an agent has the configured names, tags, addresses and thresholds', async () => {
  const settings = `
    tags = ["blue"] checks_use_advertise = true server_service_name = "s" client_service_name = "c"
    client_http_check_name = "ch" server_http_check_name = "sh" server_rpc_check_name = "sr" server_serf_check_name = "ss"
    client_failures_before_warning = 1 client_failures_before_critical = 2
    server_failures_before_warning = 3 server_failures_before_critical = 4`;
  await embedSingleNode(cluster, `${block(settings)} advertise { http = "agent.example:80" }`);
  const HTTP = expect.stringContaining('http://agent.example:80/');
  expect(await registered(4)).toMatchObject([
    {
      Name: 'c',
      Tags: ['http', 'blue'],
      Checks: [{ Name: 'ch', HTTP, FailuresBeforeWarning: 1, FailuresBeforeCritical: 2 }],
    },
    { Name: 's', Port: 80, Checks: [{ Name: 'sh', HTTP, FailuresBeforeWarning: 3, FailuresBeforeCritical: 4 }] },
    { Name: 's', Tags: ['rpc', 'blue'], Checks: [{ Name: 'sr' }] },
    { Name: 's', Tags: ['serf', 'blue'], Checks: [{ Name: 'ss' }] },
  ]);
});

test('a reload that turns on TLS changes the checks', async () => {
  let config: AgentConfig = devAgentConfig({
    bindAddr: ownLoopbackHost(),
    client: { enabled: false },
    consul: [{ name: 'default', address }],
  });
  // Threads run compiled programs, which do not exist beside the sources.
  const { spawnParserThread: _, spawnSchedulerThread: __, ...host } = nodeHost(process, async () => config);
  const agent = createServerAgent({ config, host: { ...host, writeLog: () => undefined } });
  await agent.start();
  try {
    await registered(3);
    const files = {
      caFile: tlsFixture('ca'),
      certFile: tlsFixture('server-global'),
      keyFile: tlsFixture('server-global-key'),
    };
    config = withSettings(config, { tls: { http: true, ...files } });
    await agent.reload();
    const check = { HTTP: expect.stringMatching(/^https:/), TLSSkipVerify: true };
    await eventually(async () => expect((await registered(3))[0]).toMatchObject({ Checks: [check] }));
  } finally {
    await agent.stop();
  }
});

test.each([true, false])(
  'with auto_advertise and the auto_join keys set to %s, agents use Consul or not',
  async (isOn) => {
    const text = block(
      `auto_advertise = ${isOn} server_auto_join = ${isOn} client_auto_join = ${isOn} server_service_name = "s"`,
    );
    await embedAgent(cluster, ['server { enabled = true state { engine = "memory" } }', text]);
    const { log } = await embedWorker(cluster, text);
    await eventually(() => expect(log.join()).toContain('node registration failed'));
    await eventually(() => {
      const parts = ['/register', '/s?near=_agent&tag=serf', '/s?near=_agent&tag=rpc'];
      expect(parts.map((part) => requested(part).length > 0)).toEqual([isOn, isOn, isOn]);
    });
  },
);
