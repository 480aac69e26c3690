import { parseGoDuration, shorten } from '@steppe/values';
import { formatDurationMs, isObject } from '@steppe/values/internal';
import type { AnyWireSchema, WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE, type Job } from '../job.js';
import { namesOf } from './read-job-document.js';

const MAX_NAMED = 5;

/** The nanoseconds of a string such as `10s`; `undefined` for other values. */
export function parseDuration(value: unknown): number | undefined {
  try {
    return typeof value === 'string' ? Number(parseGoDuration(value)) : undefined;
  } catch {
    return undefined;
  }
}

/** Replaces the duration strings in the JSON of a job with nanoseconds, in place. @returns whether there were any */
export function convertDurations(json: unknown, type: WireType = { kind: 'object', schema: JOB_WIRE }): boolean {
  if (typeof json !== 'object' || json === null) return false;
  let hasConverted = false;
  for (const [name, value] of Object.entries(json)) {
    const inner = 'schema' in type ? namesOf(type.schema).get(name.toLowerCase())?.type : 'of' in type && type.of;
    if (!inner) continue;
    const nanoseconds = inner.kind === 'duration' ? parseDuration(value) : undefined;
    if (nanoseconds !== undefined) Reflect.set(json, name, nanoseconds);
    if (nanoseconds !== undefined || convertDurations(value, inner)) hasConverted = true;
  }
  return hasConverted;
}

/** Warns about durations below a millisecond, which were probably meant as milliseconds or seconds. */
export function shortDurationWarnings(job: Job): readonly string[] {
  const found: string[] = [];
  const collect = ({ fields }: AnyWireSchema, block: unknown, path: string): void => {
    if (!isObject(block)) return;
    for (const key in fields) {
      const value = block[key];
      const field = fields[key];
      if (!value || field === undefined || found.length > MAX_NAMED) continue;
      const { name, type } = field;
      if (type.kind === 'duration' && typeof value === 'number' && value > 0 && value < 1) {
        found.push(`${path}.${name} is ${formatDurationMs(value)}`);
      } else if (type.kind === 'object') collect(type.schema, value, `${path}.${name}`);
      else if ('of' in type && type.of.kind === 'object') {
        for (const [at, item] of Object.entries(value))
          collect(type.of.schema, item, `${path}.${name}[${shorten(at)}]`);
      }
    }
  };
  collect(JOB_WIRE, job, 'Job');
  if (found.length === 0) return [];
  const more = found.length > MAX_NAMED ? ', and more' : '';
  return [`a duration without a unit counts nanoseconds: ${found.slice(0, MAX_NAMED).join(', ')}${more}`];
}
