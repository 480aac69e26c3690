import { jest } from '@jest/globals';
import { ExecDriver, NodeDriver, RawExecDriver, TaskCgroups, type TaskDriver, type TaskStart } from '@steppe/client';
import { execOptions, JavaDriver, javaOptions, nodeDriverOptions, rawExecOptions } from '@steppe/client/internal';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { podmanDriver } from '../../../packages/containers/src/podman/podman-driver.js';
import { readPodmanTaskSettings } from '../../../packages/containers/src/podman/podman-task-settings.js';
import { readPluginSettings } from '../../../packages/containers/src/settings/plugin-settings.js';
import { SettingsReader } from '../../../packages/containers/src/settings/settings-reader.js';
import { readTaskSettings } from '../../../packages/containers/src/settings/task-settings.js';

const deps = { clock: new SystemClock(), logger: silentLogger };

/** The settings that a driver for processes names when it gets an unknown one. */
async function knownTo(read: (config: Readonly<Record<string, unknown>>) => unknown): Promise<readonly string[]> {
  const refusal = await Promise.resolve({ unknown: 1 }).then(read).then(String, String);
  return /valid settings: (.*), got/.exec(refusal)?.[1]?.split(', ') ?? [];
}

const ofTask = (driver: TaskDriver) => knownTo((config) => driver.start({ config } as TaskStart));

/** The settings that a driver for containers asks its first reader for, with those of their blocks. */
function askedBy(read: () => unknown): readonly string[] {
  const keys = new Set<string>();
  let prefixes: Map<SettingsReader, string> | undefined;
  const prefixOf = (reader: SettingsReader): string | undefined => (prefixes ??= new Map([[reader, '']])).get(reader);
  const enter = <T>(reader: SettingsReader, name: string, readBlock: (block: SettingsReader) => T): T => {
    // Marks the block as known.
    reader.has(name);
    const [block, prefix] = [new SettingsReader({}), prefixOf(reader)];
    if (prefix !== undefined) prefixes?.set(block, `${prefix}${name}.`);
    return readBlock(block);
  };
  const { prototype } = SettingsReader;
  for (const method of ['has', 'text', 'flag', 'number', 'texts', 'map'] as const) {
    const original = Reflect.get(prototype, method) as (...args: readonly unknown[]) => never;
    jest.spyOn(prototype, method).mockImplementation(function (this: SettingsReader, ...args: readonly unknown[]) {
      const prefix = prefixOf(this);
      if (prefix !== undefined) keys.add(`${prefix}${String(args[0])}`);
      return original.apply(this, [...args]);
    });
  }
  jest.spyOn(prototype, 'block').mockImplementation(function (this: SettingsReader, name, readBlock) {
    return enter(this, name, readBlock);
  });
  jest.spyOn(prototype, 'blocks').mockImplementation(function (this: SettingsReader, name, readBlock) {
    return [enter(this, name, readBlock)];
  });
  try {
    read();
  } finally {
    jest.restoreAllMocks();
  }
  // A reader also asks whether a block is there.
  return [...keys].filter((key) => ![...keys].some((other) => other.startsWith(`${key}.`)));
}

/** The settings of tasks and plugins that the drivers really read. */
export async function readDriverKeys(): Promise<readonly string[]> {
  const modes = await knownTo((allowed_modes) => execOptions({ allowed_modes }));
  const byPrefix = {
    'raw_exec.task': await ofTask(new RawExecDriver({ enabled: true }, deps)),
    'raw_exec.plugin': await knownTo(rawExecOptions),
    'exec.task': await ofTask(new ExecDriver(execOptions(), { ...deps, cgroups: new TaskCgroups({}, deps) })),
    'exec.plugin': (await knownTo(execOptions)).flatMap((key) =>
      key === 'allowed_modes' ? modes.map((mode) => `${key}.${mode}`) : key,
    ),
    'java.task': await ofTask(new JavaDriver(execOptions(), { ...deps, cgroups: new TaskCgroups({}, deps) })),
    'java.plugin': await knownTo((config) => javaOptions(config, execOptions())),
    'node.task': await ofTask(new NodeDriver(deps)),
    'node.plugin': await knownTo(nodeDriverOptions),
    'docker.task': askedBy(() => readTaskSettings('docker', { image: 'a' })),
    'docker.plugin': askedBy(() => readPluginSettings({ logging: {} })),
    'podman.task': askedBy(() => readPodmanTaskSettings({ image: 'a' }, { allocId: '', dnsServers: [] })),
    'podman.plugin': askedBy(() => podmanDriver({ config: {}, environment: {} }, deps).close()),
  };
  return Object.entries(byPrefix).flatMap(([prefix, keys]) => keys.map((key) => `${prefix}.${key}`));
}
