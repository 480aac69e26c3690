import type { Job, WireType } from '@steppe/domain';
import { JOB_WIRE } from '@steppe/domain';

/** Adds the fields that a job lacks if an earlier release has stored it. */
export const withNewerFields = (job: Job): Job => filled(job, { kind: 'object', schema: JOB_WIRE }) as Job;

function filled(value: unknown, type: WireType): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return type.kind === 'list' ? value.map((item) => filled(item, type.of)) : value;
  if (type.kind === 'map') {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, filled(item, type.of)]));
  }
  if (type.kind !== 'object') return value;
  const result: Record<string, unknown> = { ...value };
  for (const [key, field] of Object.entries(type.schema.fields)) {
    const item: unknown = result[key] === undefined ? field.absent : filled(result[key], field.type);
    if (item !== undefined) result[key] = item;
  }
  return result;
}
