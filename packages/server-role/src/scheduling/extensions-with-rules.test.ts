import { expect, test } from '@jest/globals';
import { PlacementRule, provide, type LoadedExtension } from '@steppe/extension';
import { Clock, Logger, Random } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { SeededRandom, SimClock } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { extensionsWithRules } from './extensions-with-rules.js';

const RULE: PlacementRule = { name: 'near', score: () => 1 };

const extensionOf = (name: string, load: ConstructorParameters<typeof ContainerModule>[0]): LoadedExtension => ({
  name,
  module: `/${name}.mjs`,
  config: { a: 1 },
  modules: [new ContainerModule(load)],
});
const light = extensionOf('light', ({ bind }) =>
  provide(bind(PlacementRule), { clock: Clock, random: Random, logger: Logger }, () => RULE),
);
const heavy = extensionOf('heavy', ({ bind }) => provide(bind(PlacementRule), { state: StateStore }, () => RULE));
const unrelated = extensionOf('unrelated', ({ rebind }) =>
  provide(rebind(Clock), { state: StateStore }, () => new SimClock()),
);

const find = (rules: readonly PlacementRule[], ...extensions: readonly LoadedExtension[]) =>
  extensionsWithRules(rules, extensions, { clock: new SimClock(), random: new SeededRandom(1) });

test('threads load only the extensions that bind a rule', () => {
  expect(find([RULE], unrelated, light)).toEqual({
    extensions: [{ name: 'light', module: '/light.mjs', config: { a: 1 } }],
  });
});

test.each<[string, readonly PlacementRule[], LoadedExtension, string, RegExp]>([
  [
    'comes from a plain module',
    [RULE, { ...RULE, name: 'plain' }],
    light,
    'plain',
    /only rules that an extension binds/,
  ],
  ['was replaced', [{ name: 'near', score: () => -1 }], light, 'near', /only rules that an extension binds/],
  ['needs a service of the agent', [RULE], heavy, 'near', /^extension "heavy": .*StateStore/],
])('threads are not used if a rule %s', (_, rules, extension, name, reason) => {
  expect(find(rules, extension)).toEqual({ obstacle: { rules: name, reason: expect.stringMatching(reason) } });
});
