import { encodeTimestamp } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { fileProblem } from '@steppe/values/internal';
import { access, constants } from 'node:fs/promises';
import { dirname } from 'node:path';

/** A generated file name in Nomad's format: `<prefix>-<date>-<seconds since 1970><extension>`. */
export function datedName(prefix: string, extension: string): string {
  const now = new SystemClock().now();
  const date = encodeTimestamp(now)?.slice(0, 10).replaceAll('-', '');
  return `${prefix}-${date}-${Math.floor(now / 1_000)}${extension}`;
}

/** Checks that a file can be created, before the slow capture of its content. @throws an `Error` naming the file if not */
export async function requireNewFile(file: string): Promise<void> {
  const exists = await access(file).then(
    () => true,
    () => false,
  );
  if (exists) throw new Error(`Destination file already exists: "${file}"`);
  await access(dirname(file), constants.W_OK).catch((error: unknown) => {
    throw new Error(`Error creating ${file}: ${fileProblem(file, error)}`, { cause: error });
  });
}
