import { goQuote, shorten } from '@steppe/values';
import type { WireSchema, WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE } from '../job.js';
import { namesOf } from './read-job-document.js';

const MAX_NAMED = 10;

/** A field in the JSON of a job that is not in the schema. */
export interface UnknownField {
  readonly path: string;
  readonly name: string;
  /** The schema of the object that has the field. */
  readonly schema: WireSchema<unknown>;
  readonly value: unknown;
}

/**
 * Warns about fields in the JSON of a job that are not in the schema, such as misspelled ones. Empty values do not count:
 * clients for other versions of Nomad send them for every field that they know.
 * @param json - accepted by `readJobDocument`
 */
export function unknownFieldWarnings(json: unknown): readonly string[] {
  const fields = unknownFields(json, MAX_NAMED + 1, ({ value }) => !isEmpty(value));
  if (fields.length === 0) return [];
  const named = fields.slice(0, MAX_NAMED).map(({ path }) => goQuote(path));
  const more = fields.length > MAX_NAMED ? ', and more' : '';
  return [`unknown fields are ignored: ${named.join(', ')}${more}`];
}

/** The first `limit` unknown fields that are wanted. */
export function unknownFields(
  job: unknown,
  limit: number,
  isWanted: (field: UnknownField) => boolean,
): readonly UnknownField[] {
  const fields: UnknownField[] = [];
  const collect = (type: WireType, json: unknown, path: string): void => {
    if (typeof json !== 'object' || json === null) return;
    if (type.kind !== 'object' && !('of' in type && type.of.kind === 'object')) return;
    for (const [name, value] of Object.entries(json)) {
      if (fields.length >= limit) return;
      const inner = 'of' in type ? type.of : namesOf(type.schema).get(name.toLowerCase())?.type;
      if (inner !== undefined && typeof value !== 'object') continue;
      const place = type.kind === 'list' ? `${path}[${name}]` : `${path}.${shorten(name)}`;
      if (inner !== undefined) collect(inner, value, place);
      else if (type.kind === 'object') {
        const field = { path: place, name, schema: type.schema, value };
        if (isWanted(field)) fields.push(field);
      }
    }
  };
  collect({ kind: 'object', schema: JOB_WIRE }, job, 'Job');
  return fields;
}

export const isEmpty = (value: unknown): boolean =>
  !value || (typeof value === 'object' && Object.keys(value).length === 0);
