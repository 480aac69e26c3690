import { readTextArchives } from '@steppe/testing';
import { fileURLToPath } from 'node:url';
import type { JobDocument } from '../document/job-document.js';
import { parseJobFile } from '../file/parse-job-file.js';

/** Directory of the recorded jobs, to which their paths are relative. */
export const VECTOR_DIR = fileURLToPath(new URL('../../../test/job-language/', import.meta.url));

/** The archived sources and results, by file name. */
export const VECTOR_FILES: ReadonlyMap<string, Buffer> = readTextArchives(VECTOR_DIR);

/** Names of all recorded jobs with a file of one kind, such as `canonical.json`. */
export const vectorNames = (kind: string): readonly string[] =>
  [...VECTOR_FILES.keys()]
    .filter((file) => file.endsWith(`.${kind}`) && !file.slice(0, -kind.length - 1).includes('.'))
    .map((file) => file.slice(0, -kind.length - 1));

export function vectorText(name: string, kind: string): string {
  const content = VECTOR_FILES.get(`${name}.${kind}`);
  if (content === undefined) throw new Error(`no archive has ${name}.${kind}`);
  return content.toString();
}

/** Removes `null` values, which the recordings omit. Free-form maps stay unchanged. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value === 'bigint') return Number(value);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([, item]) => item !== null && item !== undefined);
  return Object.fromEntries(
    entries.map(([key, item]) => [key, key === 'Config' || key === 'Policy' ? plainNumbers(item) : withoutNulls(item)]),
  );
}

/** Rounds the job's integers beyond 2^53, because `JSON.parse` rounds those of the recordings. */
const plainNumbers = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, item: unknown) => (typeof item === 'bigint' ? Number(item) : item)));

/** The job of a record, as its author wrote it. */
export function writtenJob(name: string): JobDocument {
  if (VECTOR_FILES.has(`${name}.json`)) {
    return (JSON.parse(vectorText(name, 'json')) as { readonly Job: JobDocument }).Job;
  }
  const { job, error } = parseJobFile(vectorText(name, 'hcl'));
  if (job === undefined) throw new Error(error);
  return job as JobDocument;
}
