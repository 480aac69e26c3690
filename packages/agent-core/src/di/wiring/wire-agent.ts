import { AgentConfig } from '@steppe/config/di';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { SteppeError } from '@steppe/values';
import { Container } from 'inversify';
import type { ContainerModule } from 'inversify';
import type { Agent as AgentType } from '../../lifecycle/agent.js';
import { completeWrappers } from './complete-wrappers.js';
import { Agent } from '../tokens.js';
import { AddedServices } from './added-services.js';
import type { Role } from './diagnosis.js';
import { Diagnosis } from './diagnosis.js';
import { ModuleLoader } from './module-loader.js';
import { WiringProblem } from './wiring-problem.js';

export interface ModuleEntry {
  readonly module: ContainerModule;
  /** Names a module that is not built in, such as `extension "policy"`. Only such modules are checked. */
  readonly origin?: string;
}

/**
 * Loads the modules in order into one container, and resolves the agent.
 * @throws AGENT_WIRING_INVALID naming the module and the binding
 */
export function wireAgent(entries: readonly ModuleEntry[]): AgentType {
  const container = new Container({ defaultScope: 'Singleton' });
  const services = new AddedServices();
  const loader = new ModuleLoader(container, services);
  const diagnosis = new Diagnosis(loader, () => missingRole(container));
  container.bind(AddedServices).toConstantValue(services);
  try {
    for (const { module, origin } of entries) {
      if (origin === undefined) loader.loadBuiltIn(module);
      else loader.load(module, origin);
    }
    loader.registerDeactivations();
    diagnosis.checkOverrides();
    completeWrappers(container);
    const agent = container.get(Agent);
    loader.isComposing = false;
    diagnosis.checkUse();
    return agent;
  } catch (error) {
    const message = `cannot compose the agent: ${diagnosis.explain(error)}`;
    void services.deactivate({ clock: new SystemClock(), logger: silentLogger });
    const cause = error instanceof WiringProblem ? (error.cause ?? error) : error;
    throw new SteppeError({ code: 'AGENT_WIRING_INVALID' }, message, { cause });
  }
}

function missingRole(container: Container): Role | undefined {
  try {
    const config = container.get(AgentConfig);
    return (['server', 'client'] as const).find((role) => !config[role].enabled);
  } catch {
    // The configuration may be the very binding that is invalid.
    return undefined;
  }
}
