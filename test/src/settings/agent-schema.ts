import { AGENT_SCHEMA } from '../../../packages/config/src/schema/agent-schema.js';
import { CLIENT_OPTIONS } from '../../../packages/config/src/schema/client-options.js';
import { DRIVER_SETTINGS } from '../../../packages/config/src/schema/driver-settings.js';
import type { Block, Field } from '../../../packages/config/src/schema/field.js';

/** A key of the agent's configuration that has a value. */
export interface SchemaKey {
  /** As in the table. */
  readonly key: string;
  /** A file that sets it. */
  readonly text: string;
  /** Its path in warnings. */
  readonly path: string;
}

/** The default value, which must be reported like any other. */
function valueOf(field: Field): string {
  switch (field.kind) {
    case 'string':
      return JSON.stringify(field.default);
    case 'bool':
    case 'nullableBool':
    case 'int':
    case 'size':
      return `${field.default ?? false}`;
    case 'duration':
      return `"${field.default}ms"`;
    case 'nullableInt':
      return '1';
    case 'secret':
      return '""';
    case 'strings':
      return JSON.stringify(field.someOf ?? []);
    default:
      return '{}';
  }
}

function keysIn(schema: Block): readonly Omit<SchemaKey, 'path'>[] {
  return Object.entries(schema).flatMap(([name, field]) => {
    const inner = 'block' in field ? field.block : field.kind === 'free' ? field.contents : undefined;
    // An extension's `strict` has no default, and can only be true.
    if (inner === undefined) return [{ key: name, text: `${name} = ${name === 'strict' ? true : valueOf(field)}` }];
    const label = field.kind === 'namedBlocks' && field.defaultName === '' ? ' "docker"' : '';
    const required = name === 'extension' ? 'module = "x" ' : '';
    return keysIn(inner).map(({ key, text }) => ({
      key: `${name}.${key}`,
      text: `${name}${label} { ${required}${text} }`,
    }));
  });
}

/** An option that Nomad has and Steppe lacks stands for all that are not known. */
const OPTIONS = [...CLIENT_OPTIONS, 'docker.nvidia_runtime'].map((name) => ({
  key: `client.options.${name}`,
  text: `client { options { "${name}" = "${name === 'user.checked_drivers' ? 'exec' : 'true'}" } }`,
}));

export const AGENT_SCHEMA_KEYS: readonly SchemaKey[] = [
  ...keysIn(AGENT_SCHEMA).filter(({ key }) => key !== 'client.options'),
  ...OPTIONS,
].map(({ key, text }) => ({ key: `agent.${key}`, text, path: key }));

export const PLUGIN_SCHEMA_KEYS: readonly SchemaKey[] = Object.entries(DRIVER_SETTINGS).flatMap(([driver, schema]) =>
  keysIn(schema).map(({ key, text }) => ({
    key: `${driver}.plugin.${key}`,
    text: `plugin "${driver}" { config { ${text} } }`,
    path: `plugin.${driver}.config.${key}`,
  })),
);
