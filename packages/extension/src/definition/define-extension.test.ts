import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import { defineExtension } from './define-extension.js';

const WHERE = { name: 'policy', runsIn: 'agent', roles: { server: true, client: false } } as const;

test("setup gets the schema's output, with its type", async () => {
  const ports: number[] = [];
  const extension = defineExtension({
    config: v.objectAsync({ port: v.optionalAsync(v.number(), () => Promise.resolve(80)) }),
    setup: ({ config }) => {
      ports.push(config.port);
      return [];
    },
  });
  await extension({ ...WHERE, config: {} });
  expect(ports).toEqual([80]);
});

test('invalid settings are named with their problems, but without their values', async () => {
  const schema = v.strictObject({ hosts: v.array(v.pipe(v.string(), v.url())), pin: v.string(), port: v.number() });
  const extension = defineExtension({ config: schema, setup: () => [] });
  await expect(extension({ ...WHERE, config: { hosts: ['hunter2'], pin: 1234, prot: 1 } })).rejects.toThrow(
    'config.hosts[0]: Invalid URL: Received <string>; config.pin: Invalid type: Expected string but received <number>; ' +
      'config.port is missing; config.prot is not known',
  );
});

test('a definition without setup, or with something else than a schema, is refused', () => {
  expect(() => defineExtension({} as never)).toThrow('the function "setup"');
  expect(() => defineExtension({ config: { port: 80 } as never, setup: () => [] })).toThrow('a Standard Schema');
});
