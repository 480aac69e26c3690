import { expect, test } from '@jest/globals';
import { json } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { Authenticator, ConsoleEntry, JobAdmission, PlacementRule, SecretProvider } from '@steppe/extension';
import { createServerAgent } from '@steppe/server';
import { ContainerModule } from 'inversify';

const compose = (token: unknown, value: unknown) => () => {
  const module = new ContainerModule(({ bind }) => void bind(token as symbol).toConstantValue(value));
  const extensions = [{ name: 'acme', module: '', config: {}, modules: [module] }];
  return createServerAgent({ dev: true, settings: { logLevel: 'off' }, extensions });
};

const route = { path: '/v1/acme', methods: ['GET'], summary: 'A route.', handle: () => json(1) };

test.each([
  ['unknown member acls; did you mean acl?', HttpRouteContribution, { routes: [{ ...route, acls: {} }] }],
  ['did you mean requires?', ConsoleEntry, { name: 'a', title: 'A', url: 'https://example.com', require: 'NodeRead' }],
  ['did you mean isFeasible?', PlacementRule, { name: 'a', isFeasable: () => false, score: () => 0 }],
  ['did you mean timeoutMs?', JobAdmission, { name: 'a', timeout: 5, admit: () => undefined }],
  ['authenticate must be a function', Authenticator, { name: 'a' }],
  ['read must be a function', SecretProvider, { name: 'a' }],
  ['a token is undefined', undefined, {}],
  ['import the token JobAdmission', 'JobAdmission', {}],
])('an extension in JavaScript does not start: %s', (message, token, value) => {
  expect(compose(token, value)).toThrow('extension "acme"');
  expect(compose(token, value)).toThrow(message);
});

test('the fields of a class are its own business', () => {
  class Rule {
    readonly name = 'a';
    readonly store = new Set<string>();
    readonly isFeasible = () => this.store.size === 0;
  }
  expect(compose(PlacementRule, new Rule())).not.toThrow();
});
