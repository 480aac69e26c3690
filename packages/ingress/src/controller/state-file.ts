import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { replaceFileSync } from '@steppe/runtime/internal';
import { readFileSync } from 'node:fs';
import type { GenericSchema } from 'valibot';

/** Empty if it is missing or belongs to another user. */
export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

export const readState = <T>(path: string, schema: GenericSchema<unknown, T>): T | undefined =>
  tryDecodeJson(schema, readOrEmpty(path));

/** Writes JSON if it has changed. Traefik reads that as YAML, after running it as a template. */
export function writeState(path: string, value: object): void {
  const text = JSON.stringify(value).replaceAll(/\{(?=\{)/g, String.raw`\u007b`);
  if (text !== readOrEmpty(path)) replaceFileSync(path, text, { flush: 'file' });
}
