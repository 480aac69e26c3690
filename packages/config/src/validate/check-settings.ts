import { goQuote } from '@steppe/domain';
import { parseLogLevel } from '@steppe/runtime';
import { configError } from '../errors.js';
import type { AgentConfig } from '../schema/agent-schema.js';
import { AGENT_SCHEMA } from '../schema/agent-schema.js';
import type { Block, Field } from '../schema/field.js';
import { fieldName } from '../schema/field.js';

/**
 * Validates a configuration that was built in code rather than decoded from files.
 * @throws CONFIG_INVALID naming a setting that is missing, has the wrong type or an unknown value
 */
export function checkSettings(config: unknown): asserts config is AgentConfig {
  if (!isObject(config)) {
    throw configError({ code: 'CONFIG_INVALID', key: '' }, 'config is missing; defaultAgentConfig() returns one');
  }
  checkBlock(config, AGENT_SCHEMA, 'config');
}

function checkBlock(values: object, schema: Block, path: string): void {
  for (const [key, field] of Object.entries(schema)) {
    const name = fieldName(key, field);
    const value: unknown = Object.getOwnPropertyDescriptor(values, name)?.value;
    if (value === undefined && field.kind === 'namedBlocks' && field.isOptional === true) continue;
    const problem = problemOf(value, field);
    if (problem !== undefined) throw configError({ code: 'CONFIG_INVALID', key }, `${path}.${name} ${problem}`);
    if (field.kind === 'block' && isObject(value)) checkBlock(value, field.block, `${path}.${name}`);
  }
}

function problemOf(value: unknown, field: Field): string | undefined {
  switch (field.kind) {
    case 'string':
      if (typeof value !== 'string') return mustBe('a string', value);
      return isKnown(value, field.oneOf) ? undefined : mustBe(`one of ${field.oneOf?.join(', ')}`, value);
    case 'bool':
    case 'nullableBool':
      return typeof value === 'boolean' ? undefined : mustBe('true or false', value);
    case 'int':
    case 'duration':
    case 'size':
      return typeof value === 'number' ? undefined : mustBe('a number', value);
    case 'strings':
    case 'namedBlocks':
      return Array.isArray(value) ? undefined : mustBe('a list', value);
    case 'block':
    case 'secret':
    case 'stringMap':
      return isObject(value) ? undefined : mustBe('an object', value);
    case 'free':
    case 'nullableInt':
      return undefined;
  }
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const isKnown = (text: string, known: readonly string[] | undefined): boolean =>
  known === undefined ||
  text === '' ||
  known.includes(text.toLowerCase()) ||
  (known.includes('warn') && parseLogLevel(text) !== undefined);

const mustBe = (what: string, value: unknown): string =>
  value === undefined ? 'is missing' : `must be ${what}${typeof value === 'string' ? `, got ${goQuote(value)}` : ''}`;
