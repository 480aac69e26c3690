import { existsSync, readFileSync } from 'node:fs';
import type { VariableSources } from '../file/variable-values.js';
import { VECTOR_DIR, VECTOR_FILES } from './recorded-jobs.js';

/** A recorded job with the command that read it, see the README beside the archives. */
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
  return [...VECTOR_FILES.keys()]
    .filter((file) => /\.(hcl|job)$/.test(file))
    .map(vectorOf)
    .filter((vector) => vector.read(result) !== undefined);
}

function vectorOf(file: string): JobVector {
  const name = file.replace(/\.\w+$/, '');
  const read = (extension: string): string | undefined => VECTOR_FILES.get(`${name}.${extension}`)?.toString();
  const args = linesOf(read('args'));
  const environment = linesOf(read('env')).map((line) => line.replace(/^NOMAD_VAR_/, '').split(/=(.*)/s));
  return {
    name,
    file,
    source: VECTOR_FILES.get(file)?.toString() ?? '',
    isApiForm: args.includes('-json'),
    variables: {
      environment: Object.fromEntries(environment) as Record<string, string>,
      files: valuesOf('-var-file', args).map((path) => ({ name: path, text: readVariableFile(path) })),
      flags: valuesOf('-var', args),
      isStrict: !args.includes('-hcl2-strict=false'),
    },
    read,
  };
}

const readVariableFile = (path: string): string =>
  existsSync(VECTOR_DIR + path) ? readFileSync(VECTOR_DIR + path, 'utf8') : '';

const linesOf = (text = ''): readonly string[] => text.split('\n').filter((line) => line !== '');

/** Values of a flag, given as `-flag=value` or as `-flag` and `value`. */
const valuesOf = (flag: string, args: readonly string[]): readonly string[] =>
  args.flatMap((arg, index) => {
    if (arg.startsWith(`${flag}=`)) return [arg.slice(flag.length + 1)];
    return arg === flag ? [args[index + 1] ?? ''] : [];
  });
