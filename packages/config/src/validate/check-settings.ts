import { isObject } from '@steppe/values/internal';
import { configError } from '../errors.js';
import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';
import { fieldName, type Block } from '../schema/field.js';
import type { Layer } from '../schema/layer.js';
import { checkNamed, checkValue, OUTSIDE_SCHEMA, refuseUnknownKeys } from './setting-checks.js';

/**
 * Validates a configuration that was built in code rather than decoded from files.
 * @throws CONFIG_INVALID naming a setting that is unknown or missing, has the wrong type or an unknown value
 */
export function checkSettings(config: unknown): asserts config is AgentConfig {
  if (!isObject(config)) {
    throw configError({ code: 'CONFIG_INVALID', key: '' }, 'config is missing; defaultAgentConfig() returns one');
  }
  checkBlock(config, AGENT_SCHEMA, 'config', { others: OUTSIDE_SCHEMA });
}

function checkBlock(
  values: Layer,
  schema: Block,
  path: string,
  { others = [], isPartial = false }: { readonly others?: readonly string[]; readonly isPartial?: boolean },
): void {
  refuseUnknownKeys(values, schema, path, others);
  for (const [key, field] of Object.entries(schema)) {
    const name = fieldName(key, field);
    const value: unknown = Object.getOwnPropertyDescriptor(values, name)?.value;
    if (value === undefined && isPartial) continue;
    checkValue(value, field, `${path}.${name}`, key);
    if (field.kind === 'block') checkBlock(value as Layer, field.block, `${path}.${name}`, { isPartial });
    if (field.kind !== 'namedBlocks') continue;
    for (const [at, item] of (value as readonly unknown[]).entries()) {
      checkNamed(item, `${path}.${name}[${at}]`);
      // Programs in JavaScript write such blocks with only the settings that they need.
      checkBlock(item, { ...field.block, ...field.keyless }, `${path}.${name}[${at}]`, {
        others: ['name'],
        isPartial: true,
      });
    }
  }
}
