import type { ContainerModule } from 'inversify';
import type { Agent } from '../lifecycle/agent.js';
import { wireAgent } from './wiring/wire-agent.js';

/**
 * Loads the modules in order into one container and resolves the agent with all its dependencies, so that missing,
 * duplicate or failing bindings, and overrides without effect, are reported here and not at the first request.
 * @param options - `strict` makes the mistakes of the modules errors instead of warnings
 * @throws AGENT_WIRING_INVALID naming the position of the module and the binding
 */
export function composeAgent(
  modules: readonly ContainerModule[],
  { strict }: { readonly strict?: boolean } = {},
): Agent {
  return wireAgent(modules.map((module, at) => ({ module, origin: `modules[${at}]`, strict })));
}
