import { expect, test } from '@jest/globals';
import { nodeHost } from '@steppe/agent';
import { HealthCheck, HttpRouteContribution } from '@steppe/agent/di';
import { devAgentConfig } from '@steppe/config';
import { defineExtension, json } from '@steppe/extension';
import { createServerAgent, loadConfiguredExtensions, startTestAgent } from '@steppe/server';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { ROWS } from './contribution-rows.js';

/** The mistakes that could widen access, or without which nothing of the contribution has ever worked. */
const REFUSED = /^(?!.*the name of an ACL check).*(?:acl|requires|isFeasible|mount\(\) failed)/;

const mistakes = Object.entries(ROWS).flatMap(([point, { token, valid, mistakes: all = {} }]) =>
  Object.entries(all).map(([message, members]) => ({
    point,
    token: token as symbol,
    message,
    value: { ...valid, ...members },
  })),
);

/** @returns the log */
function compose(bindings: readonly { token: symbol; value: unknown }[]): string {
  const config = devAgentConfig({ logLevel: 'warn' });
  let log = '';
  const host = { ...nodeHost(process, async () => config), writeLog: (line: string) => void (log += line) };
  const module = new ContainerModule(({ bind }) => {
    for (const { token, value } of bindings) bind(token).toConstantValue(value);
  });
  createServerAgent({ config, host, extensions: [{ name: 'acme', module: '', config: {}, modules: [module] }] });
  return log.replaceAll('\\"', '"');
}

test.each(mistakes.filter(({ message }) => REFUSED.test(message)))('$point is refused: $message', (mistake) => {
  expect(() => compose([mistake])).toThrow(`extension "acme": ${mistake.point}`);
});

test.each(mistakes.filter(({ message, point }) => !REFUSED.test(message) && !point.includes('Rpc')))(
  '$point only gets a warning: $message',
  (mistake) => {
    expect(compose([mistake])).toMatch(new RegExp(`WARN.*tolerating a mistake.*extension "acme": ${mistake.point}`));
  },
);

const untidy = new ContainerModule(({ bind }) => {
  const handle = () => json({ means: [Number.NaN], [`at${Math.random()}`]: new Set() });
  bind<unknown>(HttpRouteContribution).toConstantValue({
    routes: [{ path: '/v1/mean', methods: ['GET'], acl: undefined, handle }],
  });
  bind(HealthCheck).toConstantValue({
    name: 'steppe.disk',
    role: 'server',
    check: () => ({ ok: true, message: 'ok' }),
  });
});

test('an extension that chooses no strict mode is tolerated in a test agent too, with one warning for each route', async () => {
  const extensions = [defineExtension({ strict: false, setup: () => untidy })];
  const agent = await startTestAgent({ extensions, settings: { client: { enabled: false } } });
  const replies = [await agent.request('/v1/mean'), await agent.request('/v1/mean')];
  await agent.stop();
  expect(replies).toMatchObject([0, 1].map(() => ({ status: 200, body: { means: [null] } })));
  expect(agent.log.filter((line) => line.includes('problem='))).toEqual([
    expect.stringContaining('has a prefix that is reserved'),
    expect.stringContaining('handle().value.means[0] is lost when it is sent as JSON, because it is NaN'),
  ]);
});

test.each([
  [undefined, undefined, undefined],
  [true, undefined, true],
  [true, false, false],
  [undefined, true, true],
])('an extension that says strict: %s, in a block that says %s, has the mode %s', async (own, block, strict) => {
  const source = `module.exports = Object.assign(() => [], { strict: ${own} });`;
  const module = join(writeFiles(createTempDirectory(), { 'acme.cjs': source }), 'acme.cjs');
  const config = devAgentConfig({
    extension: [{ name: 'acme', module, ...(block !== undefined && { strict: block }) }],
  });
  expect((await loadConfiguredExtensions(config)).map((each) => each.strict)).toEqual([strict]);
});
