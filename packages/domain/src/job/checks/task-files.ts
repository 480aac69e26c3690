import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { Artifact, Template } from '../task-files.js';
import { UPLOAD_PREFIX, uploadDigestOf } from '../uploads.js';
import { unsignedProblem } from './numbers.js';
import { partProblems, repeatedNames } from './problem-text.js';
import { CHOICES } from '../choices.js';

const CHANGE_MODES: ReadonlySet<string> = new Set(CHOICES.templateChange);
const ARTIFACT_MODES: ReadonlySet<string> = new Set(CHOICES.artifactMode);
const OUTSIDE = 'destination escapes allocation directory';

/** Length of a checksum in bytes, by type. */
const CHECKSUM_SIZES: ReadonlyMap<string, number> = new Map([
  ['md5', 16],
  ['sha1', 20],
  ['sha256', 32],
  ['sha512', 64],
]);

/** Problems with a task's templates. */
export const templateProblems = (templates: readonly Template[]): readonly string[] => [
  ...templates.flatMap((template, index) =>
    partProblems(`Template ${index + 1} validation failed: `, problemsOfTemplate(template)),
  ),
  ...repeatedNames(templates.map(({ destination }) => destination))
    .filter(({ name }) => name !== '')
    .map(({ first, place }) => `Template ${place} has same destination as ${first}`),
];

function problemsOfTemplate(template: Template): readonly string[] {
  const { source, data, destination, splayMs, perms, wait } = template;
  const problems: string[] = [];
  if (source === '' && data === '') problems.push('Must specify a source path or have an embedded template');
  if (destination === '') problems.push('Must specify a destination for the template');
  if (escapesAllocation(destination)) problems.push(OUTSIDE);
  problems.push(...changeProblems(template));
  if (splayMs < 0) problems.push('Must specify positive splay value');
  const permsProblem = perms === '' ? undefined : unsignedProblem(perms, { isOctal: true });
  if (permsProblem !== undefined) problems.push(`Failed to parse ${goQuote(perms)} as octal: ${permsProblem}`);
  if (wait?.minMs !== undefined && wait.maxMs !== undefined && wait.minMs > wait.maxMs) {
    problems.push(`wait min ${formatDurationMs(wait.minMs)} is greater than max ${formatDurationMs(wait.maxMs)}`);
  }
  return problems;
}

function changeProblems({ changeMode, changeSignal, changeScript, env }: Template): readonly string[] {
  if (!CHANGE_MODES.has(changeMode)) {
    return ['Invalid change mode. Must be one of the following: noop, signal, script, restart'];
  }
  if (changeMode === 'signal') {
    return [
      ...(changeSignal === '' ? ['Must specify signal value when change mode is signal'] : []),
      ...(env ? ['cannot use signals with env var templates'] : []),
    ];
  }
  if (changeMode !== 'script') return [];
  if (changeScript === undefined) return ['must specify change script configuration value when change mode is script'];
  return changeScript.command === '' ? ['must specify script path value when change mode is script'] : [];
}

/** Problems with a task's artifacts. */
export const artifactProblems = (artifacts: readonly Artifact[]): readonly string[] =>
  artifacts.flatMap((artifact, index) =>
    partProblems(`Artifact ${index + 1} validation failed: `, problemsOfArtifact(artifact)),
  );

function problemsOfArtifact({ source, mode, destination, options }: Artifact): readonly string[] {
  const problems: string[] = [];
  if (source === '') problems.push('source must be specified');
  if (source.startsWith(UPLOAD_PREFIX) && uploadDigestOf(source) === undefined)
    problems.push('the source of an upload must be "upload::sha256:<64 hexadecimal digits>/<file name>"');
  if (!ARTIFACT_MODES.has(mode)) {
    problems.push(`invalid artifact mode ${goQuote(mode)}; must be one of: any, file, dir`);
  }
  if (escapesAllocation(destination)) problems.push(OUTSIDE);
  const checksum = options['checksum'];
  if (checksum !== undefined) problems.push(...checksumProblems(checksum));
  return problems;
}

function checksumProblems(checksum: string): readonly string[] {
  // A checksum with references can only be checked on the node.
  if (checksum.includes('${')) return [];
  if (checksum === '') return ['checksum value cannot be empty'];
  // The URL of a checksum file.
  if (/^file:https?:/.test(checksum)) return [];
  const [type = '', value, ...more] = checksum.split(':');
  if (value === undefined || more.length > 0) {
    return [`checksum must be given as "type:value"; got ${goQuote(checksum)}`];
  }
  const hexProblem = hexadecimalProblem(value);
  if (hexProblem !== undefined) return [`invalid checksum: ${hexProblem}`];
  const size = CHECKSUM_SIZES.get(type);
  if (size === undefined) return [`unsupported checksum type: ${type}`];
  return value.length === size * 2 ? [] : [`invalid ${type} checksum: ${value}`];
}

function hexadecimalProblem(text: string): string | undefined {
  const [other] = /[^0-9a-fA-F]/u.exec(text) ?? [];
  if (other === undefined) return text.length % 2 === 0 ? undefined : 'encoding/hex: odd length hex string';
  const [byte = 0] = Buffer.from(other);
  const shown = String.fromCodePoint(byte);
  return `encoding/hex: invalid byte: U+${byte.toString(16).toUpperCase().padStart(4, '0')} '${shown}'`;
}

/** Whether a path, relative to the task directory, escapes the allocation directory. */
export function escapesAllocation(path: string): boolean {
  let depth = 1;
  for (const part of path.split('/')) {
    if (part === '..') depth -= 1;
    else if (part !== '' && part !== '.') depth += 1;
    if (depth < 0) return true;
  }
  return false;
}
