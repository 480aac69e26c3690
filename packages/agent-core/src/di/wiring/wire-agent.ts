import { AgentConfig } from '@steppe/config/di';
import { SourcePositions as DefaultPositions } from '@steppe/profiling';
import { SourcePositions } from '@steppe/profiling/di';
import { resourceSampler } from '@steppe/profiling/internal';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { Clock, Logger } from '@steppe/runtime/di';
import { CONTRIBUTION_GUARD, type ContributionGuard } from '@steppe/runtime/internal';
import { SteppeError } from '@steppe/values';
import { Container, type ContainerModule } from 'inversify';
import type { Agent as AgentType } from '../../lifecycle/agent.js';
import { CallWatch } from '../contracts/call-watch.js';
import { Agent } from '../tokens.js';
import { AddedServices } from './added-services.js';
import { Diagnosis, type Role } from './diagnosis.js';
import { START_WARNINGS } from './extension-warnings.js';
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
  const calls = new CallWatch(() => ({
    clock: container.get(Clock),
    positions: container.get(SourcePositions, { optional: true }) ?? new DefaultPositions(),
    logger: container.get(Logger).named('agent'),
    // An embedded agent installs no promise hook in its host, unless the host already tracks origins.
    mayTrace: resourceSampler() !== undefined,
  }));
  const services = new AddedServices(calls, { knowsBuiltIns: entries.some(({ origin }) => origin === undefined) });
  const loader = new ModuleLoader(container, services);
  const diagnosis = new Diagnosis(loader, () => missingRole(container));
  container.bind(AddedServices).toConstantValue(services);
  container
    .bind<ContributionGuard>(CONTRIBUTION_GUARD)
    .toConstantValue((point, all) => all.map((each) => services.checked(point, each)));
  try {
    for (const { module, origin } of entries) {
      if (origin === undefined) loader.loadBuiltIn(module);
      else loader.load(module, origin);
    }
    loader.bindClassCopies();
    loader.registerDeactivations();
    diagnosis.checkOverrides();
    loader.watchRebound();
    const agent = container.get(Agent);
    loader.isComposing = false;
    diagnosis.checkUse();
    START_WARNINGS.set(agent, services.warnings.given);
    services.warnings.connect(container.get(Logger).named('agent'));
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
