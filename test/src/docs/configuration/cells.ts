import type { Field } from '../../../../packages/config/src/schema/field.js';
import type { SchemaKey } from './schema-keys.js';

type Units = readonly (readonly [unit: string, factor: number])[];

const DURATIONS: Units = [
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
  ['ms', 1],
];
const SIZES: Units = [
  ['GiB', 2 ** 30],
  ['GB', 1e9],
  ['MiB', 2 ** 20],
  ['MB', 1e6],
];

function withUnit(value: number, units: Units): string {
  const [unit, factor] = units.find(([, each]) => value % each === 0) ?? ['', 1];
  return `${value / factor}${unit}`;
}

export const code = (text: string): string => `\`${text}\``;

function range({ min, max }: { readonly min: number; readonly max: number }): string {
  if (max < 2 ** 31 - 1) return `, ${min} to ${max}`;
  return min > 0 ? ` ≥ ${min}` : '';
}

export function typeCell(field: Field): string {
  switch (field.kind) {
    case 'string':
      return field.oneOf?.map(code).join(', ') ?? 'string';
    case 'bool':
    case 'nullableBool':
      return 'boolean';
    case 'int':
      return `${field.isFractional === true ? 'number' : 'integer'}${range(field)}`;
    case 'nullableInt':
      return `integer${range(field)}`;
    case 'duration':
      return field.min > 1 ? `duration ≥ ${withUnit(field.min, DURATIONS)}` : 'duration';
    case 'strings':
      return field.merge === 'append' ? 'list, appended' : 'list';
    case 'stringMap':
      return 'map';
    default:
      return field.kind;
  }
}

/** Whether the default stands for "not set". */
export const isUnset = ({ fallback = '' }: SchemaKey): boolean =>
  fallback === '' || fallback === 0 || (typeof fallback === 'object' && Object.keys(fallback ?? {}).length === 0);

/** The default as it would be written in a file; empty if there is none. */
export function defaultCell(key: SchemaKey): string {
  const { field, fallback } = key;
  if (field.kind === 'duration') return code(`"${withUnit(Number(fallback), DURATIONS)}"`);
  if (field.kind === 'size') return code(`"${withUnit(Number(fallback), SIZES)}"`);
  if (fallback !== 0 && isUnset(key)) return '';
  if (Array.isArray(fallback)) return fallback.map(code).join(', ');
  if (typeof fallback !== 'object') return code(JSON.stringify(fallback));
  return Object.entries(fallback ?? {})
    .map(([name, value]) => code(`${name} = ${JSON.stringify(value)}`))
    .join(', ');
}
