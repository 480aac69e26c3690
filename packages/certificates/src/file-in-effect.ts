import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Where a server keeps the replacement of a CA file that it may not write. The name depends on the file's content, so
 * that an operator who installs another CA overrules the replacement.
 * @throws the errors of reading the file
 */
export function replacementOf(path: string, dataDir: string): string {
  const digest = createHash('sha256').update(readFileSync(path, 'utf8').trim()).digest('hex');
  return join(dataDir, 'tls', `${digest.slice(0, 16)}.pem`);
}

/** The path from which to read `tls.ca_file` or `tls.ca_key_file`: the configured one, unless a rotation has replaced it. */
export function fileInEffect(path: string, dataDir: string): string {
  if (dataDir === '' || !existsSync(join(dataDir, 'tls'))) return path;
  try {
    const replacement = replacementOf(path, dataDir);
    return existsSync(replacement) ? replacement : path;
  } catch {
    // The caller reports that the file cannot be read.
    return path;
  }
}
