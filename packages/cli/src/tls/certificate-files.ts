import { createKey } from '@steppe/certificates';
import { syncDirectorySync } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { createPrivateKey, type KeyObject } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '../shared/command.js';

const DAY_MS = 86_400_000;

/** A new key for a certificate. */
export const generateKey = (): KeyObject => createPrivateKey(createKey());

/** The validity period of a certificate. @throws UsageError for less than a day */
export function daysFrom(
  now: Date,
  days: number | undefined,
  otherwise: number,
): { readonly validFrom: Date; readonly validTo: Date } {
  const count = days ?? otherwise;
  const validTo = new Date(now.getTime() + count * DAY_MS);
  // Certificates have four digits for the year.
  if (count < 1 || !(validTo.getTime() < Date.UTC(10_000))) {
    throw new UsageError(`-days must be at least 1, and end before the year 10000, got ${count}`);
  }
  return { validFrom: now, validTo };
}

/** @throws an `Error` naming the file if it exists */
export function rejectExisting(what: string, file: string): void {
  if (existsSync(file)) throw new Error(`${what} file '${file}' already exists`);
}

export const writeCertificate = (file: string, certificate: string): void => write(file, certificate, 0o644);

/** Writes a key that only its owner may read. */
export const writeKey = (file: string, key: KeyObject): void =>
  write(file, key.export({ format: 'pem', type: 'sec1' }).toString(), 0o600);

function write(file: string, text: string, mode: number): void {
  try {
    writeFileSync(file, text, { flag: 'wx', mode, flush: true });
    syncDirectorySync(dirname(file));
  } catch (error) {
    throw new Error(`Failed to write '${file}': ${errorMessage(error)}`, { cause: error });
  }
}
