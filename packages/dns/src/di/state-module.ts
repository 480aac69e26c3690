import { Reloadable } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { rpcEndpoint } from '@steppe/rpc';
import { RpcContribution } from '@steppe/rpc/di';
import { provide, token } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { NodeGetServices } from '../nodes/get-services.js';
import { LoadStateSource } from './tokens.js';

type NodeServices = RpcContribution & Reloadable;
const NodeServices = token<NodeServices>('@steppe/dns/NodeServices');

/** Makes DNS read services from the agent's own state, and serves them to nodes. Needs the server role. */
export const dnsStateModule = new ContainerModule(({ bind }) => {
  provide(bind(LoadStateSource), { state: StateStore }, ({ state }) => async () => {
    const { StateSource } = await import('../catalog/state-source.js');
    return new StateSource(state);
  });
  provide(bind(NodeServices), { config: AgentConfig, state: StateStore }, ({ config, state }): NodeServices => {
    let { dns } = config;
    const allowed = (): readonly string[] => dns.nodeNamespaces;
    const endpoint = rpcEndpoint(NodeGetServices, async (request, { signal }) => {
      const { serveNode } = await import('../nodes/serve-node.js');
      return serveNode(request, { state, allowed, signal });
    });
    return { name: 'DNS of nodes', endpoints: [endpoint], reload: async (next) => void ({ dns } = next) };
  });
  bind(RpcContribution).toService(NodeServices);
  bind(Reloadable).toService(NodeServices);
});
