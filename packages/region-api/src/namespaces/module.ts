import { AgentIdentity } from '@steppe/agent-core/di';
import { Namespaces } from '@steppe/region';
import { provide } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';

export const namespacesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Namespaces),
    { identity: AgentIdentity, state: StateStore },
    ({ identity: { region }, state }) => new Namespaces({ region }, state),
  );
});
