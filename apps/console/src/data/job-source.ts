import { UnexpectedResponse, type Job, type JobInput, type JobSubmission, type TaskGroupInput } from '@steppe/api';
import { client } from './client.js';

/** A job with the format of its text, as agents keep it. */
interface Parsed {
  readonly job: JobInput & { readonly Namespace: string };
  readonly format: 'hcl2' | 'json';
}

/** A job file as a user writes it, with values for its variables in `name = value` lines. */
export interface JobFile {
  readonly source: string;
  readonly variables: string;
  /** Namespace of the job, unless the text names another one. */
  readonly namespace: string;
  /** The job version from which the text was opened, if it was. */
  readonly base?: JobBase | undefined;
}

export interface JobBase extends JobKey {
  readonly version: number;
}

/** An error in the values of variables, and not in the job file. */
export class InvalidValues extends Error {}

/**
 * Whether the values of variables are wrong, and not the job file. Agents name both "input.hcl" in their errors.
 * @param problem - the agent's error for both together
 */
async function areValuesWrong({ variables, namespace }: JobFile, problem: string): Promise<boolean> {
  if (variables.trim() === '') return false;
  if (problem.includes('Invalid value for variable')) return true;
  const request = { JobHCL: 'job "any" {}', Variables: variables };
  return client.put('/v1/jobs/parse', { namespace }, request).then(() => false, isParseError);
}

/** Whether the agent has read a job file and rejected it. */
export const isParseError = (error: unknown): error is UnexpectedResponse =>
  error instanceof UnexpectedResponse && error.status === 400;

/** The job in a text that has the JSON format of the API. */
function apiJobIn(source: string): JobInput | undefined {
  const text = source.trimStart();
  if (!text.startsWith('{')) return undefined;
  try {
    const value = JSON.parse(text) as JobInput & { readonly Job?: JobInput };
    const job = value.Job ?? value;
    // Everything else is a job file in the JSON syntax of HCL.
    return job.ID === undefined ? undefined : job;
  } catch {
    // The agent names the line of a syntax error, which browsers often do not.
    return undefined;
  }
}

/** Reads a job file, or a job as the API writes it in JSON. @throws for text that is neither */
export async function parseJob(file: JobFile, options: { readonly signal?: AbortSignal } = {}): Promise<Parsed> {
  const { source, variables, namespace } = file;
  const placed = (job: JobInput) => ({ ...job, Namespace: job.Namespace || namespace });
  const given = apiJobIn(source);
  if (given !== undefined) return { job: placed(given), format: 'json' };
  // Without the default values, a job tells whether its file names a namespace.
  const request = { JobHCL: source, Variables: variables, Canonicalize: false };
  const job = await client.put('/v1/jobs/parse', { namespace }, request, options).catch(async (error: unknown) => {
    if (isParseError(error) && (await areValuesWrong(file, error.body))) throw new InvalidValues(error.body);
    throw error;
  });
  return { job: placed(job), format: 'hcl2' };
}

interface JobKey {
  readonly id: string;
  readonly namespace: string;
}

/** The file that a version of a job was submitted as; `undefined` if the servers have none. */
export const fetchSubmission = (key: JobKey, version: number): Promise<JobSubmission | undefined> =>
  client.get('/v1/job/{id}/submission', { ...key, version }).catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw error;
  });

/** An HCL string literal, with template sequences escaped. */
const quoted = (text: string): string => JSON.stringify(text).replace(/[$%]\{/g, (mark) => `${mark.charAt(0)}${mark}`);

/** Values that were given as flags are plain strings. */
export const variablesOf = ({ Variables, VariableFlags }: Pick<JobSubmission, 'Variables' | 'VariableFlags'>): string =>
  [...Object.entries(VariableFlags ?? {}).map(([name, value]) => `${name} = ${quoted(value)}`), Variables]
    .filter((text) => text !== '')
    .join('\n');

/** A group whose count is no longer the one in the job's file. */
export interface ScaledGroup {
  readonly name: string;
  readonly written: number;
  readonly current: number;
}

/** The count that a group of a parsed file gets. */
export const writtenCount = ({ Count, Scaling }: TaskGroupInput): number => Count ?? Scaling?.Min ?? 1;

/** Parses a stored file. Returns `undefined` for one that works only on its author's machine, as with `file()`. */
async function parseSubmission(
  submission: JobSubmission | undefined,
  namespace: string,
): Promise<JobInput | undefined> {
  if (!submission?.Source) return undefined;
  try {
    return (await parseJob({ source: submission.Source, variables: variablesOf(submission), namespace })).job;
  } catch (error) {
    if (isParseError(error) || error instanceof InvalidValues) return undefined;
    throw error;
  }
}

/** Finds the groups that were scaled after their file was submitted. A scaling keeps the file as it is. */
export async function findScaledGroups(
  job: Job,
  submission: JobSubmission | undefined,
): Promise<readonly ScaledGroup[]> {
  // The first version has not been scaled.
  const parsed = job.Version === 0 ? undefined : await parseSubmission(submission, job.Namespace);
  return (parsed?.TaskGroups ?? []).flatMap((group) => {
    const written = writtenCount(group);
    const current = job.TaskGroups?.find(({ Name }) => Name === group.Name)?.Count ?? written;
    return current === written ? [] : { name: group.Name ?? '', written, current };
  });
}

/** The text with which a user edits a job. */
export interface OpenedJob {
  readonly file: JobFile;
  /** Whether the job has a file that the servers cannot parse, so that the text is the job in JSON. */
  readonly needsLocalFiles: boolean;
}

/** Reads the file that the current version of a job was submitted as. Without a usable one, it is the job in JSON. */
export async function fetchJobFile(key: JobKey): Promise<OpenedJob> {
  const { namespace } = key;
  const job = await client.get('/v1/job/{id}', key);
  const base = { ...key, version: job.Version };
  const submission = await fetchSubmission(key, job.Version);
  const json = { source: JSON.stringify({ Job: job }, undefined, 2), variables: '', namespace, base };
  if (!submission?.Source) return { file: json, needsLocalFiles: false };
  const uploads = (job.TaskGroups ?? [])
    .flatMap(({ Tasks }) => Tasks ?? [])
    .flatMap(({ Artifacts }) => Artifacts ?? [])
    .filter(({ GetterSource }) => GetterSource.startsWith('upload::'));
  // A token that may not parse jobs cannot submit one either, and only reads the file.
  const isSelfContained =
    uploads.every(({ GetterSource }) => submission.Source.includes(GetterSource)) &&
    (await parseSubmission(submission, namespace).then(Boolean, () => true));
  if (!isSelfContained) return { file: json, needsLocalFiles: true };
  return {
    file: { source: submission.Source, variables: variablesOf(submission), namespace, base },
    needsLocalFiles: false,
  };
}
