import { expect, test } from '@jest/globals';
import { DRIVER_CONFIGS, DRIVER_SETTINGS } from '@steppe/domain/internal';
import { readPodmanTaskSettings } from '../podman/podman-task-settings.js';
import type { Fields } from './settings-reader.js';
import { readTaskSettings } from './task-settings.js';

function keysRead(read: (config: Fields) => unknown): readonly string[] {
  const keys = new Set<string>();
  const get = (_: Fields, key: string): unknown => {
    keys.add(key);
    return key === 'image' ? 'busybox' : undefined;
  };
  read(new Proxy({}, { get }));
  return [...keys].toSorted();
}

test('servers know the settings that the drivers read', () => {
  expect(keysRead((config) => readTaskSettings('docker', config))).toEqual(DRIVER_SETTINGS.docker.toSorted());
  const refused = ['init_path', 'socket'];
  expect(keysRead((config) => readPodmanTaskSettings(config, { allocId: 'a', dnsServers: [] }))).toEqual(
    [...DRIVER_SETTINGS.podman, ...refused].toSorted(),
  );
});

const SAMPLES: Fields = { flag: true, integer: 2, duration: '1m', scalar: '64m' };

function sampleOf(type: (typeof DRIVER_CONFIGS.docker.fields)[string]): unknown {
  if (type.kind === 'map') return { key: sampleOf(type.of) };
  if ('of' in type) return [sampleOf(type.of)];
  if (type.kind !== 'block') return SAMPLES[type.kind] ?? 'text';
  return Object.fromEntries(Object.entries(type.fields).map(([name, field]) => [name, sampleOf(field)]));
}

test('the drivers accept the types that defineJob has for their settings', () => {
  const [docker, podman] = [sampleOf(DRIVER_CONFIGS.docker) as Fields, sampleOf(DRIVER_CONFIGS.podman) as Fields];
  expect(readTaskSettings('docker', docker)).toMatchObject({ image: 'text' });
  expect(readPodmanTaskSettings(podman, { allocId: 'a', dnsServers: [] })).toMatchObject({ image: 'text' });
});
