import { parseJsonFile } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { isJsonDocument } from '@steppe/hcl/internal';
import type { CliIo } from './cli-io.js';
import { jsonField } from './json-field.js';
import { readText } from './read-input.js';

/** A named object from a file, in the form that the API accepts. */
export type NamedBody = Readonly<Record<string, unknown>> & { readonly Name: string };

interface ReadOptions {
  readonly isJson: boolean;
  /** Name of the kind of object, for errors. */
  readonly what: string;
  /** @throws an `Error` with the position in the text */
  readonly parseHcl: (source: string) => Readonly<Record<string, unknown>>;
}

/** Reads a named object from a file, or from standard input for `-`, as the API's JSON or as HCL. */
export async function readNamed(path: string, { isJson, what, parseHcl }: ReadOptions, io: CliIo): Promise<NamedBody> {
  const text = await readText(path, io);
  try {
    return requireName(isJson || isJsonDocument(text) ? parseJsonFile(text) : parseHcl(text));
  } catch (error) {
    throw new Error(`Error reading ${what} from ${path}: ${errorMessage(error)}`, { cause: error });
  }
}

export function requireName(body: unknown): NamedBody {
  const name = jsonField(body, 'Name');
  if (typeof body !== 'object' || typeof name !== 'string' || name === '') throw new Error('it has no Name');
  return { ...body, Name: name };
}
