import { AgentIdentity } from '@steppe/agent-core/di';
import { NodePools } from '@steppe/region';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

export const nodePoolsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(NodePools),
    { identity: AgentIdentity, state: StateStore },
    ({ identity: { region }, state }) => new NodePools({ region }, state),
  );
});
