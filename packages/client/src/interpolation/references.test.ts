import { expect, test } from '@jest/globals';
import { interpolateConfig, InterpolationBudget, interpolateText } from './references.js';

const EXCEEDED = 'references such as ${a} insert more than 4194304 characters';

test('values that double each other exhaust their common budget', () => {
  const budget = new InterpolationBudget();
  const double = (value: string): string => interpolateText('${a}${a}', () => value, budget);
  expect(() => Array.from({ length: 40 }).reduce(double, 'x')).toThrow(EXCEEDED);
});

test('all strings of a value share one budget', () => {
  const large = 'x'.repeat(1_024 * 1_024);
  expect(interpolateConfig({ args: Array(4).fill('${a}') }, () => large)).toEqual({ args: Array(4).fill(large) });
  expect(() => interpolateConfig({ args: Array(5).fill('${a}') }, () => large)).toThrow(EXCEEDED);
});

const VALUES: Readonly<Record<string, string>> = { A: 'a', 'meta.r-k': 'r', 'env.x...y': 'x', NESTED: '${A}' };
const resolve = (name: string): string | undefined => VALUES[name];

test.each([
  ['${A}${meta.r-k}', 'ar', 'ar'],
  ['${NESTED}', '${A}', '${A}'],
  ['${B} $A ${A:-b}', '${B} $A ${A:-b}', '${B} $A ${A:-b}'],
  ['${ A }', '${ A }', 'a'],
  ['${meta["r-k"]} ${env["x...y"]} ${env["B"]}', '${meta["r-k"]} ${env["x...y"]} ${env["B"]}', 'r x ${env["B"]}'],
  ['$${A} $$${A} $$ %%{A}', '$a $$a $$ %%{A}', '${A} $${A} $$ %{A}'],
])('%s is %s in a setting, and %s in a driver setting', (text, inSetting, inConfig) => {
  expect([interpolateText(text, resolve), interpolateConfig(text, resolve)]).toEqual([inSetting, inConfig]);
});

test('keys of driver settings are interpolated', () => {
  expect(interpolateConfig({ labels: [{ 'routers.${A}.rule': 1 }] }, resolve)).toEqual({
    labels: [{ 'routers.a.rule': 1 }],
  });
});
