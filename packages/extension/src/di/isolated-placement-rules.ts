import { Clock, Logger, Random } from '@steppe/runtime/di';
import { contract } from '@steppe/values/internal';
import { Container } from 'inversify';
import type { LoadedExtension } from '../definition/index.js';
import { PlacementRule } from '../placement/index.js';
import { placementRuleContract } from '../placement/rule-contract.js';

export interface IsolatedRuleDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Resolves the placement rules of one extension, with only the services that a scheduler thread has. The extension's
 * other bindings are not resolved.
 * @throws what the container throws if a rule needs more
 */
export function isolatedPlacementRules(
  { name, modules }: Pick<LoadedExtension, 'name' | 'modules'>,
  { clock, random, logger }: IsolatedRuleDeps,
): readonly PlacementRule[] {
  const container = new Container({ defaultScope: 'Singleton' });
  container.bind(Clock).toConstantValue(clock);
  container.bind(Random).toConstantValue(random);
  container.bind(Logger).toConstantValue(logger);
  for (const module of modules) container.load(module);
  const check = placementRuleContract();
  return container
    .getAll(PlacementRule)
    .map((rule) => check(rule, contract.placeOf(`extension "${name}"`, 'PlacementRule', rule)) as PlacementRule);
}
