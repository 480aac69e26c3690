import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { VariableSources } from '../file/variable-values.js';

/** Directory of the recorded jobs, to which their paths are relative. */
export const VECTOR_DIR = fileURLToPath(new URL('../../../test/job-language/', import.meta.url));

/** A recorded job with the command that read it, see the README of that directory. */
export interface JobVector {
  readonly name: string;
  /** File name of the source. */
  readonly file: string;
  readonly source: string;
  /** Whether the source is JSON in the API's form. */
  readonly isApiForm: boolean;
  readonly variables: VariableSources;
  /** The content of `NAME.extension`; `undefined` if the file does not exist. */
  read(extension: string): string | undefined;
}

/** All jobs with a recorded result of one kind, such as `json` or `error.txt`. */
export function vectorsWith(result: string): readonly JobVector[] {
  return readdirSync(VECTOR_DIR)
    .filter((file) => /\.(hcl|job)$/.test(file))
    .toSorted()
    .map(vectorOf)
    .filter((vector) => vector.read(result) !== undefined);
}

function vectorOf(file: string): JobVector {
  const name = file.replace(/\.\w+$/, '');
  const read = (extension: string): string | undefined => contentOf(`${name}.${extension}`);
  const args = linesOf(read('args'));
  const environment = linesOf(read('env')).map((line) => line.replace(/^NOMAD_VAR_/, '').split(/=(.*)/s));
  return {
    name,
    file,
    source: contentOf(file) ?? '',
    isApiForm: args.includes('-json'),
    variables: {
      environment: Object.fromEntries(environment) as Record<string, string>,
      files: valuesOf('-var-file', args).map((path) => ({ name: path, text: contentOf(path) ?? '' })),
      flags: valuesOf('-var', args),
      isStrict: !args.includes('-hcl2-strict=false'),
    },
    read,
  };
}

const contentOf = (path: string): string | undefined =>
  existsSync(VECTOR_DIR + path) ? readFileSync(VECTOR_DIR + path, 'utf8') : undefined;

const linesOf = (text = ''): readonly string[] => text.split('\n').filter((line) => line !== '');

/** Values of a flag, given as `-flag=value` or as `-flag` and `value`. */
const valuesOf = (flag: string, args: readonly string[]): readonly string[] =>
  args.flatMap((arg, index) => {
    if (arg.startsWith(`${flag}=`)) return [arg.slice(flag.length + 1)];
    return arg === flag ? [args[index + 1] ?? ''] : [];
  });
