import { VARIABLE_WIRE } from '@steppe/domain';
import { parseJsonFile } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { readBytes, readText } from '../shared/read-input.js';
import { parseVariableHcl, type VariableSpecification } from '../specification/parse-variable-hcl.js';

const SPECIFICATION_FORMATS = ['hcl', 'json'] as const;
type SpecificationFormat = (typeof SPECIFICATION_FORMATS)[number];

/** The format that `-in` names. @throws UsageError */
export function inputFormat(given: string | undefined): SpecificationFormat | undefined {
  const format = SPECIFICATION_FORMATS.find((each) => each === given);
  if (given === undefined || format !== undefined) return format;
  throw new UsageError(`Invalid value for "-in"; valid values are [${SPECIFICATION_FORMATS.join(', ')}]`);
}

/** @throws UsageError if neither the arguments nor the specification had a path, or it has a leading or double slash */
export function requirePath(path: string): string {
  if (path === '') throw new UsageError('missing variable path');
  // The API would store `/a` apart from `a`, where neither jobs nor policies expect it.
  if (/^\/|\/\//.test(path)) throw new UsageError(`variable path "${path}" has a leading or double slash`);
  return path;
}

/** Whether an argument is a specification: `@file`, or `-` for standard input. */
const isReference = (argument: string | undefined): argument is string =>
  argument === '-' || argument?.startsWith('@') === true;

/**
 * The variable that the arguments describe: `[path] [specification] [key=value]...`. An item with an empty value is
 * left out.
 * @throws an `Error` for an unreadable specification, and for arguments that are neither
 */
export async function readVariableSpecification(
  args: readonly string[],
  format: SpecificationFormat | undefined,
  io: CliIo,
): Promise<VariableSpecification> {
  const hasPath = !isReference(args[0]);
  const afterPath = hasPath ? args.slice(1) : args;
  const [reference] = afterPath;
  const hasFile = isReference(reference);
  const input = new SingleInput(io);
  const file = hasFile ? await readSpecification(reference, format, input) : {};
  const items = new Map(Object.entries(file.Items ?? {}));
  for (const argument of hasFile ? afterPath.slice(1) : afterPath) {
    const [key, value] = await readItem(argument, input);
    if (value === '') items.delete(key);
    else items.set(key, value);
  }
  const path = hasPath ? args[0] : file.Path;
  return { ...file, ...(path === undefined ? {} : { Path: path }), Items: Object.fromEntries(items) };
}

async function readSpecification(
  reference: string,
  format: SpecificationFormat | undefined,
  input: SingleInput,
): Promise<VariableSpecification> {
  const isInput = reference === '-';
  const path = isInput ? '-' : reference.slice(1);
  const isHcl = (format ?? (isInput ? 'json' : formatOf(path))) === 'hcl';
  const text = await readText(path, input.io(isInput));
  return withErrorPrefix('Failed to parse variable data: ', async () => {
    if (isHcl) return parseVariableHcl(text);
    const {
      namespace: Namespace,
      path: Path,
      items: Items,
      modifyIndex,
    } = VARIABLE_WIRE.decode(parseJsonFile(text), 'the file');
    return {
      ...(Namespace === '' ? {} : { Namespace }),
      ...(Path === '' ? {} : { Path }),
      ...(modifyIndex === 0 ? {} : { ModifyIndex: modifyIndex }),
      Items,
    };
  });
}

function formatOf(path: string): SpecificationFormat {
  const format = SPECIFICATION_FORMATS.find((each) => path.endsWith(`.${each}`));
  if (format !== undefined) return format;
  throw new Error(`Unable to determine format of ${path}; Use the -in flag to specify it.`);
}

/** `key=value`, where the value may be `@file` or `-` for standard input; `\@` escapes a leading at sign. */
async function readItem(argument: string, input: SingleInput): Promise<readonly [key: string, value: string]> {
  const split = argument.indexOf('=');
  const key = argument.slice(0, split);
  return withErrorPrefix(
    `Failed to parse K=V data: invalid key/value pair ${goQuote(split < 0 ? argument : key)}: `,
    async () => {
      if (split < 0) throw new Error('format must be key=value');
      const value = argument.slice(split + 1);
      if (value.startsWith('\\@')) return [key, value.slice(1)];
      if (!isReference(value)) return [key, value];
      // Unchanged: even the last line break may matter.
      const bytes = await readBytes(value === '-' ? '-' : value.slice(1), input.io(value === '-'));
      return [key, Buffer.from(bytes).toString()];
    },
  );
}

/** Lets only one argument read standard input. */
class SingleInput {
  readonly #io: CliIo;
  #isTaken = false;

  constructor(io: CliIo) {
    this.#io = io;
  }

  /** @throws an `Error` if standard input is read twice */
  io(isInput: boolean): CliIo {
    if (isInput && this.#isTaken) throw new Error('stdin already consumed');
    this.#isTaken ||= isInput;
    return this.#io;
  }
}
