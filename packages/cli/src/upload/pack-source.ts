import { goQuote } from '@steppe/values';
import { fileProblem, oneLine } from '@steppe/values/internal';
import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, resolve, sep } from 'node:path';
import {
  findCredentials,
  hashFile,
  hashTree,
  isPrivateName,
  listingText,
  listTree,
  refuseOutsideLinks,
  type Upload,
} from '#workstation';
import type { CliIo } from '../shared/cli-io.js';

/** The settings of an artifact that affect how its source is packed. */
export interface LocalSource {
  readonly source: string;
  /** Whether the node will unpack it to a single file. */
  readonly isFileMode: boolean;
}

/** Computes the upload for a local source. It prints the real path, because the job may come from a stranger. */
export async function packSource(
  { source, isFileMode }: LocalSource,
  directory: string,
  io: Pick<CliIo, 'writeError'>,
): Promise<Upload> {
  const given = resolve(directory, source);
  try {
    const path = realpathSync(given);
    if ([given, path].some((each) => isPrivateName(basename(each))) || path.split(sep).includes('.git'))
      throw new Error('.git, .env files and registry credentials are never uploaded; keep secrets in variables');
    const stats = statSync(path);
    if (stats.isFile()) {
      const entries = [{ type: 'file', path, size: stats.size, isExecutable: false }] as const;
      io.writeError(`Reading ${oneLine(path)}\n${findCredentials({ root: dirname(path), entries })}`);
      return await hashFile(basename(given), path);
    }
    if (!stats.isDirectory()) throw new Error('it is neither a file nor a directory');
    if (isFileMode) throw new Error('it is a directory, but the artifact has mode = "file"');
    const listing = listTree(path);
    io.writeError(listingText(path, listing) + findCredentials(listing));
    if (listing.entries.every(({ type }) => type === 'directory')) throw new Error('the directory has no files');
    refuseOutsideLinks(listing.entries, [path]);
    // The name of a checkout must not change the job.
    const name = /^\.\.?$/.test(basename(source)) ? 'files' : basename(source);
    return await hashTree(name, listing);
  } catch (error) {
    const path = error instanceof Error && 'path' in error ? String(error.path) : given;
    const problem = oneLine(`${path}: ${fileProblem(path, error)}${hintFor(source, path)}`);
    throw new Error(`Error packing artifact ${goQuote(source)}: ${problem}`, { cause: error });
  }
}

function hintFor(source: string, path: string): string {
  if (path.includes('\ufffd')) return '; file names must be UTF-8';
  if (source.includes('${')) return '; a local source cannot use the variables of a node';
  return /\/\/|\?/.test(source) ? '; a local source is only a path, without //subdirectory or ?options' : '';
}
