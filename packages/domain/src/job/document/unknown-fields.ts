import { goQuote, shorten } from '@steppe/values';
import type { WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE } from '../job.js';
import { namesOf } from './read-job-document.js';

const MAX_NAMED = 10;

/**
 * Warns about fields in the JSON of a job that are not in the schema, such as misspelled ones. Empty values do not count:
 * clients for other versions of Nomad send them for every field that they know.
 * @param json - accepted by `readJobDocument`
 */
export function unknownFieldWarnings(json: unknown): readonly string[] {
  const paths: string[] = [];
  collect({ kind: 'object', schema: JOB_WIRE }, json, 'Job', paths);
  if (paths.length === 0) return [];
  const named = paths.slice(0, MAX_NAMED).map((path) => goQuote(path));
  const more = paths.length > MAX_NAMED ? ', and more' : '';
  return [`unknown fields are ignored: ${named.join(', ')}${more}`];
}

function collect(type: WireType, json: unknown, path: string, paths: string[]): void {
  if (typeof json !== 'object' || json === null) return;
  if (type.kind !== 'object' && !('of' in type && type.of.kind === 'object')) return;
  for (const [name, value] of Object.entries(json)) {
    if (paths.length > MAX_NAMED) return;
    if (isEmpty(value)) continue;
    const inner = 'of' in type ? type.of : namesOf(type.schema).get(name.toLowerCase())?.type;
    const place = type.kind === 'list' ? `${path}[${name}]` : `${path}.${shorten(name)}`;
    if (inner === undefined) paths.push(place);
    else collect(inner, value, place, paths);
  }
}

const isEmpty = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0);
