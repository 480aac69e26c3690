import { expect } from '@jest/globals';
import { Reloadable } from '@steppe/agent/di';
import type { RpcEndpoint } from '@steppe/rpc';
import { RpcContribution } from '@steppe/rpc/di';
import type { StateStore } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

type Method = RpcEndpoint['method'];

/** A server with its table of methods, and nodes that call them. */
export interface RpcFixture {
  readonly server: TestAgent;
  readonly state: StateStore;
  readonly methods: readonly Method[];
  readonly clientMethods: readonly Method[];
  readonly node: UntrustedNode;
  readonly victim: UntrustedNode;
  /** Drains itself, so that `node` can show that no other request changes a drain. */
  readonly drained: UntrustedNode;
  readonly allocId: string;
  readonly victimAllocId: string;
  stop(): Promise<void>;
}

export async function startRpcFixture(): Promise<RpcFixture> {
  let methods: readonly Method[] = [];
  const spy = new ContainerModule(({ bind }) => {
    bind(Reloadable).toResolvedValue(
      (contributions: RpcContribution[]) => {
        methods = contributions.flatMap(({ endpoints }) => endpoints.map(({ method }) => method));
        return { name: 'spy', reload: async () => undefined };
      },
      [{ serviceIdentifier: RpcContribution, isMultiple: true }],
    );
  });
  const settings = { server: { heartbeatGraceMs: 3_600_000 } };
  const server = await startServerAgent({ modules: [spy], settings, tokens: { reader: 'node { policy = "read" }' } });
  const address = await fetchRpcAddress(server);
  const [node, victim, drained] = [new UntrustedNode(address), new UntrustedNode(address), new UntrustedNode(address)];
  await Promise.all([node.register(), victim.register(), drained.register()]);
  const [allocId, victimAllocId] = await Promise.all([place(server, 'own', node), place(server, 'bank', victim)]);
  await eventually(async () => expect((await server.request('/.well-known/jwks.json')).text).toContain('kid'));
  await put(server, `/v1/node/${node.id}/eligibility`, { NodeID: node.id, Eligibility: 'ineligible' });
  return {
    server,
    state: server.stateStore(),
    methods,
    clientMethods: methods.filter(({ callers }) => callers.includes('client')),
    node,
    victim,
    drained,
    allocId,
    victimAllocId,
    stop: async () => {
      await Promise.all([node.stop(), victim.stop(), drained.stop()]);
      await server.stop();
    },
  };
}

const put = (server: TestAgent, path: string, body: object): ReturnType<TestAgent['request']> =>
  server.request(path, { token: 'root', method: 'PUT', body: JSON.stringify(body) });

/** @returns the ID of the job's allocation */
async function place(server: TestAgent, ID: string, { id }: UntrustedNode): Promise<string> {
  const Tasks = [{ Name: 't', Driver: 'raw_exec', Config: { command: 'true' } }];
  const group = { Name: 'g', Tasks, Services: [{ Name: ID, Provider: 'nomad' }], Update: { MaxParallel: 0 } };
  const Constraints = [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: id }];
  expect((await put(server, '/v1/jobs', { Job: { ID, Constraints, TaskGroups: [group] } })).text).toContain('EvalID');
  return eventually(async () => {
    const [allocation] = server.stateStore().snapshot().find(ALLOCATIONS, 'node', id);
    if (allocation === undefined) throw new Error(`${ID} is not placed`);
    return allocation.id;
  });
}
