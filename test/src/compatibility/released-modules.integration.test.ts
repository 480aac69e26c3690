import { expect, test } from '@jest/globals';
import { aclModule } from '@steppe/acl/di';
import { nodeHost } from '@steppe/agent';
import * as di from '@steppe/agent/di';
import { defaultAgentConfig, resolveAddresses, withSettings } from '@steppe/config';
import { configModule } from '@steppe/config/di';
import { gossipModule } from '@steppe/gossip/di';
import { logStreamModule } from '@steppe/log-stream/di';
import { profilingModule } from '@steppe/profiling/di';
import { rpcClientModule, rpcServerModule } from '@steppe/rpc/di';
import { runtimeModule } from '@steppe/runtime/di';
import { schedulerModule } from '@steppe/scheduler/di';
import { createServerAgent } from '@steppe/server';
import { stateModule } from '@steppe/state/di';

const settings = { bindAddr: '127.0.0.1', logLevel: 'off', server: { enabled: true, bootstrapExpect: 1 } };
const base = { ...withSettings(defaultAgentConfig(), settings), devMode: true, ports: { http: 0, rpc: 0, serf: 0 } };
const config = resolveAddresses(base, () => []);

test('the list of modules that 4eda344e used composes a server with all routes', async () => {
  const agent = di.composeAgent([
    configModule(config),
    di.hostModule(nodeHost(process, async () => config)),
    runtimeModule,
    logStreamModule,
    aclModule,
    profilingModule,
    rpcClientModule,
    di.commonModule,
    di.httpListenerModule(true),
    stateModule,
    rpcServerModule,
    gossipModule,
    schedulerModule,
    di.serverRoleModule,
    di.schedulingModule,
    di.aclServerModule,
    di.jobsServerModule,
    di.roleRoutesModule,
    di.aclRoutesModule,
    di.schedulingRoutesModule,
  ]);
  const [released, current] = [agent, createServerAgent({ config })].map(({ routes }) =>
    routes.map(({ methods, path }) => `${String(methods)} ${path}`).toSorted(),
  );
  expect(released).toEqual(current);
  await agent.start();
  try {
    const reply = await fetch(`http://127.0.0.1:${agent.httpAddresses[0]?.port}/v1/jobs`);
    expect([reply.status, await reply.text()]).toEqual([200, '[]']);
  } finally {
    await agent.stop();
  }
});
