import { ContainerModule } from 'inversify';
import type { AgentHost as AgentHostType } from '../lifecycle/agent-host.js';
import { AgentHost, HttpListenerSwitch } from './tokens.js';

/** Binds the process that the agent runs in. */
export function hostModule(host: AgentHostType): ContainerModule {
  return new ContainerModule(({ bind }) => {
    bind(AgentHost).toConstantValue(host);
  });
}

/** Binds whether the agent opens the HTTP addresses of its configuration. */
export function httpListenerModule(isOn: boolean): ContainerModule {
  return new ContainerModule(({ bind }) => {
    bind(HttpListenerSwitch).toConstantValue({ isOn });
  });
}
