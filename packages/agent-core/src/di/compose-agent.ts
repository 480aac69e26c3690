import type { ContainerModule } from 'inversify';
import type { Agent } from '../lifecycle/agent.js';
import { checkOptions } from './app-options.js';
import { wireAgent } from './wiring/wire-agent.js';

/**
 * Loads the modules in order into one container and resolves the agent with all its dependencies, so that missing,
 * duplicate or failing bindings, and overrides without effect, are reported here and not at the first request.
 * @param options - `strict` has no effect, because mistakes are always errors. `false` is refused
 * @throws AGENT_OPTIONS_INVALID; AGENT_WIRING_INVALID naming the position of the module and the binding
 */
export function composeAgent(modules: readonly ContainerModule[], options: { readonly strict?: boolean } = {}): Agent {
  checkOptions('composeAgent', options, ['strict']);
  return wireAgent(modules.map((module, at) => ({ module, origin: `modules[${at}]` })));
}
