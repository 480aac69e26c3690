import type { Diagnostic, Position } from '@steppe/hcl';
import { decodeText, errorMessage, goQuote, isSteppeError, similarWord } from '@steppe/values';
import { isObject, jsonProblem } from '@steppe/values/internal';
import { jsonSyntaxProblem } from '../../specification/json-syntax.js';
import { convertDurations } from '../document/durations.js';
import { isEmpty, unknownFields, type UnknownField } from '../document/unknown-fields.js';
import { parseJobFile, type JobFileOptions } from '../file/parse-job-file.js';
import { findingAt, type JobFinding } from './job-finding.js';
import { hclPositions, JsonPositions, type JobPositions } from './job-positions.js';

/** A source in any format, as the JSON of the API. */
export interface ReadSource {
  /** `undefined` if there are errors. */
  readonly json: unknown;
  readonly errors: readonly JobFinding[];
  readonly warnings: readonly JobFinding[];
  readonly positions?: JobPositions;
}

type ReadOptions = JobFileOptions & { readonly name: string };

const MAX_UNKNOWN_FIELDS = 100;
const DURATION_STRINGS =
  'the HTTP API takes durations in nanoseconds: convert this job with defineJob before you send it';

export function readJobSource(source: unknown, options: ReadOptions): ReadSource {
  if (typeof source === 'string') return readText(source, options);
  if (ArrayBuffer.isView(source)) {
    return readBytes(new Uint8Array(source.buffer, source.byteOffset, source.byteLength), options);
  }
  if (typeof source !== 'object' || source === null || Array.isArray(source)) {
    return failed({ message: 'a job must be given as a string, as bytes or as an object' });
  }
  // A server would get this text, without `undefined` and functions. Positions in it mean nothing to the caller.
  const { text, losses } = encodeSource(source);
  const { json, errors, warnings } = readText(text, options);
  const unplaced = ({ message }: JobFinding): JobFinding => ({ message });
  const notes = convertDurations(json) ? [{ message: DURATION_STRINGS }] : [];
  return { json, errors: errors.map(unplaced), warnings: [...warnings.map(unplaced), ...losses, ...notes] };
}

/** The JSON of an object, and a warning for each part whose content it lacks, such as a `Map` or `NaN`. */
function encodeSource(source: object): { readonly text: string; readonly losses: readonly JobFinding[] } {
  const paths = new Map<unknown, string>();
  const losses: JobFinding[] = [];
  const text = JSON.stringify(source, function (this: unknown, key: string, value: unknown): unknown {
    const parent = paths.get(this);
    const path = parent === undefined ? '' : parent + (Array.isArray(this) ? `[${key}]` : `.${key}`);
    const isNested = typeof value === 'object' && value !== null;
    if (isNested) paths.set(value, path);
    const mayBeLost = isNested
      ? Object.keys(value).length === 0
      : typeof value === 'number' || typeof value === 'function' || typeof value === 'symbol';
    const lost = mayBeLost ? jsonProblem(value) : undefined;
    if (lost !== undefined && losses.length < MAX_UNKNOWN_FIELDS)
      losses.push({ message: `${path.slice(1) || 'the job'} is lost in JSON, because it is ${lost.kind}` });
    return typeof value === 'bigint' ? Number(value) : value;
  });
  return { text, losses };
}

const failed = (error: JobFinding): ReadSource => ({ json: undefined, errors: [error], warnings: [] });

function readBytes(bytes: Uint8Array, options: ReadOptions): ReadSource {
  try {
    return readText(decodeText(bytes, { keepsLineEnds: true }), options);
  } catch (error) {
    if (!isSteppeError(error, 'ENCODING_INVALID')) throw error;
    return failed(findingAt(error.message, options.name, error.detail as unknown as Position));
  }
}

function readText(given: string, options: ReadOptions): ReadSource {
  if (given.includes('\0')) {
    return failed({
      message: 'the text has zero bytes, as in UTF-16 that was read as UTF-8; pass the bytes of the file',
    });
  }
  const text = given.replace(/^\ufeff/, '');
  // The HCL parser would not name the cause.
  if (/^\s*(?:(?:\/\/|#).*\r?\n\s*)+\{/.test(text)) {
    return failed(findingAt('invalid JSON: JSON allows no comments', options.name, { line: 1, column: 1 }));
  }
  if (!/^\s*\{/.test(text)) return readFile(text, options, hclPositions(text));
  let json: Readonly<Record<string, unknown>>;
  try {
    json = parseObject(text);
  } catch (error) {
    return failed(syntaxFinding(jsonSyntaxProblem(text) ?? errorMessage(error), options.name));
  }
  const positions = new JsonPositions(text);
  if (isHclForm(json)) return readFile(text, options, positions);
  const wrapper = Object.keys(json).find((key) => key.toLowerCase() === 'job');
  const job = wrapper === undefined ? json : json[wrapper];
  const warnings = unknownFields(job, MAX_UNKNOWN_FIELDS, isReported).map((field) =>
    findingAt(unknownText(field), options.name, positions.ofPath(field.path)),
  );
  return { json: job, errors: [], warnings, positions };
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  const value: unknown = JSON.parse(text);
  if (!isObject(value)) throw new SyntaxError('expected an object');
  return value;
}

/** In the JSON form of HCL, the key is `job`, and the names of jobs are below it. */
const isHclForm = ({ job }: Readonly<Record<string, unknown>>): boolean =>
  typeof job === 'object' && job !== null && Object.values(job).every((value) => typeof value === 'object');

function readFile(text: string, options: ReadOptions, positions: JobPositions): ReadSource {
  const { job, diagnostics } = parseJobFile(text, options);
  const of = (wanted: Diagnostic['severity']): readonly JobFinding[] =>
    diagnostics
      .filter(({ severity }) => severity === wanted)
      .map(({ summary, detail, range }) =>
        findingAt(`${summary}; ${detail}`, range?.source.name ?? '', range?.source.position(range.start)),
      );
  return { json: job, errors: of('error'), warnings: of('warning'), positions };
}

function syntaxFinding(problem: string, file: string): JobFinding {
  const [, line = 0, column = 0, cause = problem] = /^line (\d+), column (\d+): (.*)$/s.exec(problem) ?? [];
  return findingAt(`invalid JSON: ${cause}`, file, { line: Number(line), column: Number(column) });
}

const suggestionFor = ({ name, schema }: UnknownField): string | undefined =>
  similarWord(
    name,
    Object.values(schema.fields).map((field) => field.name),
  );

/** Other versions of Nomad write empty values for fields that they know, but `"Cuont": 0` is a mistake. */
const isReported = (field: UnknownField): boolean =>
  !isEmpty(field.value) || ((field.value === 0 || field.value === false) && suggestionFor(field) !== undefined);

function unknownText(field: UnknownField): string {
  const suggestion = suggestionFor(field);
  const hint = suggestion === undefined ? '' : `. Did you mean ${goQuote(suggestion)}?`;
  return `unknown field ${goQuote(field.path)} is ignored${hint}`;
}
