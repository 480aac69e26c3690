// Reads and writes the small JSON files that the controller keeps in its volume.
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { replaceFileSync } from '@steppe/runtime/internal';
import { readFileSync } from 'node:fs';
import type { GenericSchema } from 'valibot';

/** The text of a file. It is empty if the file cannot be read, as when it is missing or belongs to another user. */
export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** The value in a file; `undefined` if the file is missing or invalid. */
export const readState = <T>(path: string, schema: GenericSchema<unknown, T>): T | undefined =>
  tryDecodeJson(schema, readOrEmpty(path));

/**
 * Replaces a file with the JSON of a value, unless it has that already. Traefik runs its file as a Go template before
 * it parses it, so each `{{` is escaped.
 */
export function writeState(path: string, value: object): void {
  const text = JSON.stringify(value).replaceAll(/\{(?=\{)/g, String.raw`\u007b`);
  if (text !== readOrEmpty(path)) replaceFileSync(path, text, { flush: 'file' });
}
