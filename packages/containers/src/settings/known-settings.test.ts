import { expect, test } from '@jest/globals';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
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
