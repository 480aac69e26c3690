import { describe, expect, test } from '@jest/globals';
import { Startable } from '@steppe/runtime/di';
import { tmpdir } from 'node:os';
import { BUILT_IN_FINGERPRINTERS } from '../fingerprint/built-in-fingerprinters.js';
import { exampleContainer } from '../testing/example-container.js';
import {
  ArchFingerprinter,
  ClientRuntime,
  DefaultClientRuntime,
  ExecDriver,
  Fingerprinter,
  NodeDriver,
  RawExecDriver,
  StorageFingerprinter,
  TaskDriver,
} from './index.js';

describe('clientModule', () => {
  test('binds a single runtime that the agent starts and stops', async () => {
    const { beat, container, link, logger } = exampleContainer();
    const client = container.get(ClientRuntime);
    expect(container.getAll(Startable)).toEqual([client]);
    expect(container.get(DefaultClientRuntime)).toBe(client);
    container
      .bind(Fingerprinter)
      .toConstantValue({ name: 'gpu', fingerprint: () => Promise.reject(new Error('none')) });
    const { signal } = new AbortController();
    for (const part of container.getAll(Startable)) await part.start({ signal });
    await beat;
    expect(link.registrations[0]?.registration.attributes).toMatchObject({
      'nomad.version': '2.0.6',
      'nomad.service_discovery': 'true',
      'os.signals': expect.stringContaining('SIGINT'),
    });
    for (const part of container.getAll(Startable)) await part.stop({ signal });
    expect(logger.lines.every(({ name }) => name === 'client')).toBe(true);
  });

  test('runs contributed fingerprinters as well as the built-in ones', async () => {
    const { beat, container, link } = exampleContainer();
    container.bind(Fingerprinter).toConstantValue({
      name: 'gpu',
      fingerprint: () => Promise.resolve({ attributes: { 'gpu.count': '8' } }),
    });
    const [part] = container.getAll(Startable);
    const { signal } = new AbortController();
    await part?.start({ signal });
    await beat;
    expect(link.registrations[0]?.registration.attributes).toMatchObject({ 'gpu.count': '8' });
    await part?.stop({ signal });
  });

  test('registers contributed drivers as well as the built-in ones, and applies the raw_exec options', async () => {
    const { beat, container, link } = exampleContainer();
    const own: TaskDriver = {
      ...container.get(NodeDriver),
      name: 'own',
      fingerprint: () => container.get(NodeDriver).fingerprint(),
    };
    container.bind(TaskDriver).toConstantValue(own);
    expect(container.getAll(TaskDriver)).toEqual([
      container.get(RawExecDriver),
      container.get(NodeDriver),
      container.get(ExecDriver),
      expect.objectContaining({ name: 'java' }),
      own,
    ]);
    const [part] = container.getAll(Startable);
    const { signal } = new AbortController();
    await part?.start({ signal });
    await beat;
    const { drivers, attributes } = link.registrations[0]?.registration ?? {};
    // Whether `exec` and `java` are healthy depends on the machine.
    const { exec: _, java: _java, ...others } = drivers ?? {};
    expect(Object.entries(others).map(([name, { healthy }]) => [name, healthy])).toEqual([
      ['raw_exec', false],
      ['node', true],
      ['own', true],
    ]);
    expect(attributes).toMatchObject({ 'driver.node': '1', 'driver.own': '1' });
    expect(attributes).not.toHaveProperty('driver.raw_exec');
    await part?.stop({ signal });
  });

  test('binds a separate token for each built-in fingerprinter', () => {
    const { container } = exampleContainer();
    const names = container.getAll(Fingerprinter).map(({ name }) => name);
    const options = { storageFolder: tmpdir(), version: '2.0.6' };
    expect(names).toEqual(Object.values(BUILT_IN_FINGERPRINTERS).map((create) => create(options, {}).name));
    expect([container.get(ArchFingerprinter).name, container.get(StorageFingerprinter).name]).toEqual([
      'arch',
      'storage',
    ]);
  });
});
