import { parseJobFile, readJobDocument, type JobDocument } from '@steppe/domain';
import { parseJsonFile, splitFlag, unknownFieldWarnings } from '@steppe/domain/internal';
import { bcryptFunction, fileFunctions, formatDiagnostic } from '@steppe/hcl';
import { decodeText, errorMessage, isSteppeError, shorten, type FlagTable, type FlagValues } from '@steppe/values';
import { isObject, isUrl } from '@steppe/values/internal';
import { homedir } from 'node:os';
import { basename } from 'node:path';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { readBytes } from '../shared/read-input.js';
import {
  environmentVariables,
  readVariableFiles,
  submittedVariables,
  type SubmittedVariables,
} from './job-variables.js';

/** A job and its source. */
export interface JobSource {
  readonly path: string;
  readonly job: JobDocument & { readonly ID: string };
  /** The source and its variables, which servers store with the job. */
  readonly submission: SubmittedVariables & { readonly Source: string; readonly Format: 'hcl2' | 'json' };
  /** Warnings about probable mistakes, one sentence each. */
  readonly warnings: readonly string[];
}

/** Flags of commands that read a job file. */
export const JOB_FILE_FLAGS = {
  json: { kind: 'bool', usage: 'the file contains the API’s JSON form of a job' },
  var: { kind: 'strings', usage: 'set a variable of the job file, as NAME=VALUE; may be repeated' },
  'var-file': {
    kind: 'strings',
    value: 'file',
    usage: 'file with values of variables; may be repeated, later files take precedence',
  },
  'hcl2-strict': { kind: 'bool', usage: 'reject values for undeclared variables; default true' },
  'vault-namespace': {
    kind: 'string',
    usage: 'Vault namespace to store in the job; servers refuse it if a task uses Vault',
  },
} as const satisfies FlagTable;

/** Only the name of a local file can make it run, never its content. */
const MODULE_FILE = /\.[cm]?[jt]s$/i;
const MODULE_ADVICE = '\nTypeScript and JavaScript run only from files that end in .ts, .mts, .cts, .js, .mjs or .cjs.';

interface ReadOptions {
  readonly flags: FlagValues<typeof JOB_FILE_FLAGS>;
  readonly args: readonly string[];
  readonly io: CliIo;
}

/**
 * Reads a job from the file in the only argument, or from standard input for `-`.
 * @throws an `Error` with the file, the positions and the problems
 */
export async function readJob({ flags, args, io }: ReadOptions): Promise<JobSource> {
  const [path] = args;
  if (path === undefined) throw new UsageError('This command takes one argument: <path>');
  const hasVariables = [flags.var, flags['var-file']].some((given) => given !== undefined);
  if (flags.json === true && hasVariables) {
    throw new Error('Invalid job options: cannot use variables with JSON files.');
  }
  if (isUrl(path)) throw new Error(`Jobs are read from files: download ${path} first.`);
  const isModule = MODULE_FILE.test(path);
  if (isModule) refuseModuleFlags(flags, path);
  for (const ignored of (flags.var ?? []).filter((given) => splitFlag(given) === undefined)) {
    io.writeError(`-var ${shorten(ignored)} is ignored because it has no value: use -var NAME=VALUE\n`);
  }
  const name = path === '-' ? 'stdin' : basename(path);
  const text = decodeJob(await readBytes(path, io), name, path);
  // Servers store the resulting JSON as the source, so no reader of a submission ever gets code.
  const source = isModule ? await runModule(path, io) : text;
  const read =
    flags.json === true || isApiForm(source) ? ofApiForm(source, path) : ofJobFile(source, { name, path, flags, io });
  const vaultNamespace = flags['vault-namespace'];
  return vaultNamespace === undefined ? read : { ...read, job: { ...read.job, VaultNamespace: vaultNamespace } };
}

function refuseModuleFlags(flags: ReadOptions['flags'], path: string): void {
  if (flags.json === true) throw new Error(`Invalid job options: -json is for JSON files, but ${path} is a program.`);
  const flag = (['var', 'var-file', 'hcl2-strict'] as const).find((name) => flags[name] !== undefined);
  if (flag === undefined) return;
  throw new Error(`Invalid job options: -${flag} is for HCL files. ${path} can read values from process.env.`);
}

async function runModule(path: string, io: CliIo): Promise<string> {
  const { evaluateJob } = await import('./module/evaluate-job.js');
  try {
    return await evaluateJob(path, io);
  } catch (error) {
    throw failed(path, errorMessage(error), error);
  }
}

const failed = (path: string, problem: string, cause?: unknown): Error =>
  new Error(`Error getting job struct: Error parsing job file from ${path}:\n${problem}`, { cause });

function decodeJob(bytes: Uint8Array, name: string, path: string): string {
  try {
    return decodeText(bytes, { keepsLineEnds: true });
  } catch (error) {
    if (!isSteppeError(error, 'ENCODING_INVALID')) throw error;
    const { line, column } = error.detail as unknown as EncodingDetail;
    const place = `${name}:${line},${column}-${column + 1}`;
    throw failed(path, `${place}: Invalid character encoding; ${ENCODING_ADVICE}\n${errorMessage(error)}`, error);
  }
}

const ENCODING_ADVICE = 'All input files must be UTF-8 encoded. Ensure that UTF-8 encoding is selected in your editor.';
interface EncodingDetail {
  readonly line: number;
  readonly column: number;
}

/** Whether a text is a job as printed by `job run -output` and `job inspect`. In the JSON form of HCL, the key is `job`. */
const isApiForm = (source: string): boolean => /^\s*\{\s*"(Job|ID)"\s*:/.test(source);

function ofApiForm(source: string, path: string): JobSource {
  let job: JobDocument;
  let given: unknown;
  try {
    const value = parseJsonFile(source);
    const isWrapped = isObject(value) && 'Job' in value;
    given = isWrapped ? value.Job : value;
    job = readJobDocument(given);
  } catch (error) {
    throw new Error(`Error getting job struct: Failed to parse JSON job: ${errorMessage(error)}`, { cause: error });
  }
  const submission = { Source: source, Format: 'json', VariableFlags: {}, Variables: '' } as const;
  return { path, job: withId(job, path), submission, warnings: unknownFieldWarnings(given) };
}

function ofJobFile(
  source: string,
  { name, path, flags, io }: Pick<ReadOptions, 'flags' | 'io'> & { readonly name: string; readonly path: string },
): JobSource {
  const variables = {
    environment: environmentVariables(io.environment),
    files: variableFiles(flags['var-file'] ?? [], path),
    flags: flags.var ?? [],
    isStrict: flags['hcl2-strict'] !== false,
  };
  const functions = new Map([
    ...fileFunctions({ workingFolder: process.cwd(), homeFolder: io.environment['HOME'] ?? homedir() }),
    ['bcrypt', bcryptFunction()] as const,
  ]);
  const { job, error, diagnostics, declared } = parseJobFile(source, { name, variables, functions });
  if (job === undefined) throw failed(path, /^export default /m.test(source) ? error + MODULE_ADVICE : error);
  const submission = { Source: source, Format: 'hcl2', ...submittedVariables(variables, declared) } as const;
  return { path, job: withId(job as JobDocument, path), submission, warnings: diagnostics.map(formatDiagnostic) };
}

function variableFiles(paths: readonly string[], path: string): ReturnType<typeof readVariableFiles> {
  try {
    return readVariableFiles(paths);
  } catch (error) {
    throw failed(path, errorMessage(error), error);
  }
}

function withId(job: JobDocument, path: string): JobSource['job'] {
  const { ID } = job;
  if (typeof ID !== 'string' || ID === '') throw failed(path, 'the job has no ID');
  return { ...job, ID };
}
