import { execOptions, nodeDriverOptions, rawExecOptions } from '@steppe/client/internal';
import { AGENT_SCHEMA } from '../../../../packages/config/src/schema/agent-schema.js';
import { CLIENT_OPTIONS } from '../../../../packages/config/src/schema/client-options.js';
import { DRIVER_SETTINGS } from '../../../../packages/config/src/schema/driver-settings.js';
import { fieldName, string, type Block, type Field } from '../../../../packages/config/src/schema/field.js';
import { readPodmanPlugin } from '../../../../packages/containers/src/podman/podman-driver.js';
import { readPluginSettings } from '../../../../packages/containers/src/settings/plugin-settings.js';

/** A key that has an effect. */
export interface SchemaKey {
  readonly field: Field;
  readonly fallback: unknown;
}

type Values = Readonly<Record<string, unknown>>;

/** @param defaults - replace those of the schema, by their names in TypeScript */
function keysIn(schema: Block, prefix: string, defaults: Values = {}): readonly (readonly [string, SchemaKey])[] {
  return Object.entries(schema).flatMap(([name, field]) => {
    if (field.hasNoEffect === true) return [];
    const given = defaults[fieldName(name, field)];
    const inner = 'block' in field ? field.block : field.kind === 'free' ? field.contents : undefined;
    if (inner !== undefined) return keysIn(inner, `${prefix}${name}.`, given as Values | undefined);
    const fallback = given ?? ('default' in field ? field.default : undefined);
    return [[`${prefix}${name}`, { field, fallback }] as const];
  });
}

/** Drivers apply their own defaults, so these are what each makes of an empty block. */
function driverDefaults(): Readonly<Record<string, Values>> {
  const [docker, podman, exec] = [readPluginSettings(undefined), readPodmanPlugin(undefined).plugin, execOptions()];
  const portable = (image: string): string => image.replace(/-\w+:/, '-<arch>:');
  return {
    raw_exec: { ...rawExecOptions() },
    exec: { allowCaps: exec.allowedCapabilities, defaultPidMode: exec.pidMode, defaultIpcMode: exec.ipcMode },
    // They follow those of `exec`.
    java: { defaultPidMode: '', defaultIpcMode: '' },
    node: { ...nodeDriverOptions() },
    docker: {
      ...docker,
      gc: { ...docker.gc, danglingContainers: docker.gc.dangling },
      infraImage: portable(docker.infraImage),
    },
    podman: { ...podman, infraImage: portable(podman.infraImage) },
  };
}

/** Their contents are listed instead. */
const FREE_FORM: ReadonlySet<string> = new Set(['client.options', 'plugin.config']);

/** Every key of an agent's configuration that has an effect, by its path. */
export const SCHEMA_KEYS: ReadonlyMap<string, SchemaKey> = new Map([
  ...keysIn(AGENT_SCHEMA, '').filter(([path]) => !FREE_FORM.has(path)),
  ...keysIn(Object.fromEntries([...CLIENT_OPTIONS].map((name) => [name, string()])), 'client.options.'),
  ...Object.entries(DRIVER_SETTINGS).flatMap(([name, schema]) =>
    keysIn(schema, `plugin.${name}.config.`, driverDefaults()[name]),
  ),
]);
