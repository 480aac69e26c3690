import { afterEach, expect, test } from '@jest/globals';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { eventually, FakeConsul, type ConsulRequest } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { ServicesHook } from '../registration/services-hook.js';
import { exampleConsulSettings } from '../testing/consul-settings.js';
import { exampleAllocation } from '../testing/example-allocation.js';

import { ConsulConnection } from './consul-connection.js';

interface RecordedService {
  readonly kind: string;
  readonly title: string;
  readonly level: 'group' | 'task';
  readonly service: string;
  readonly steps: readonly { readonly step: string; readonly requests: readonly ConsulRequest[] }[];
}

const RECORDED = JSON.parse(
  readFileSync(new URL('../../test/recorded-consul/requests.json', import.meta.url), 'utf8'),
) as readonly RecordedService[];

const open: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).toReversed()) await each.close();
});

/** A request without fields that have no value. */
const written = ({ body, ...request }: ConsulRequest): ConsulRequest => ({
  ...request,
  ...(body !== undefined && {
    body: Object.fromEntries(
      Object.entries(body).filter(([, value]) => value !== null && !(Array.isArray(value) && value.length === 0)),
    ),
  }),
});

const fileOf = ({ kind, level, service }: Pick<RecordedService, 'kind' | 'level' | 'service'>): string => `job "svc" {
  group "${kind}" {
    ${level === 'group' ? service : ''}
    task "web" {
      driver = "fake"
      ${level === 'task' ? service : ''}
    }
  }
}`;

test.each(RECORDED)('sends the recorded requests for a $title', async (recorded) => {
  const consul = new FakeConsul();
  const address = await consul.listen();
  const connection = new ConsulConnection(exampleConsulSettings({ address }), {
    clock: new SystemClock(),
    logger: silentLogger,
    holds: () => true,
  });
  await connection.start();
  open.push(consul, { close: () => connection.stop() });
  await eventually(() => expect(consul.requests.map(({ path }) => path)).toContain('/v1/agent/checks'));
  consul.takeWrites();

  const number = Number(recorded.kind.slice(1));
  const id = `5f3a1c2e-0000-4000-8000-${`${number}`.padStart(12, '0')}`;
  const ports = { http: 24_000 + 10 * number, admin: 24_001 + 10 * number };
  const allocation = exampleAllocation(id, fileOf(recorded), ports);
  const hook = new ServicesHook({ followers: [connection.registry] }).attach(allocation);
  const [task] = allocation.tasks();
  const ofTask = task === undefined ? undefined : hook.forTask?.(task);

  const writes: ConsulRequest[] = [];
  const all: ConsulRequest[] = [];
  for (const { step, requests } of recorded.steps) {
    if (step === 'register') {
      await hook.prepare?.();
      await ofTask?.started?.();
    } else if (step === 'remove') {
      await ofTask?.stopping?.();
      await hook.stopping?.();
    } else if (step.startsWith('update')) {
      allocation.update(fileOf(recorded).replace('"one"', '"two"').replace('"old"', '"new"'));
      hook.updated?.();
    }
    const expected = requests.filter(({ method }) => method === 'PUT').map(written);
    all.push(...expected);
    // Scripts run as soon as their task does.
    await eventually(() => {
      writes.push(...consul.takeWrites().map(written));
      expect(writes).toEqual(expect.arrayContaining(expected));
    });
  }
  expect(all).toEqual(expect.arrayContaining(writes));
  hook.killing?.();
});
