import { describeLocalData, listSource } from '@steppe/apps/internal';
import { goQuote } from '@steppe/values';
import { fileProblem, oneLine } from '@steppe/values/internal';
import { realpathSync, statSync } from 'node:fs';
import { basename, resolve, sep } from 'node:path';
import { hashFile, hashTree, isPrivateName, listingText, refuseOutsideLinks, type Upload } from '#workstation';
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
    const stats = statSync(path);
    if (path.split(sep).includes('.git') || (stats.isDirectory() && isPrivateName(basename(path))))
      throw new Error('.git and private directories are never uploaded; keep secrets in variables');
    if (!stats.isFile() && !stats.isDirectory()) throw new Error('it is neither a file nor a directory');
    const listing = listSource(path, realpathSync(directory));
    if (stats.isFile()) {
      // A database that a job names explicitly is uploaded. A key is refused, because the job file may come from a
      // stranger.
      if (listing.omitted.length > 0 || listing.localData.some(({ kind }) => kind === 'credentials'))
        throw new Error(
          `it seems to hold secrets, which belong in variables. To upload it anyway, add the line !${basename(path)} to .steppeignore beside it`,
        );
      io.writeError(`Reading ${oneLine(path)}\n`);
      return await hashFile(basename(given), path);
    }
    if (isFileMode) throw new Error('it is a directory, but the artifact has mode = "file"');
    io.writeError(listingText(path, listing));
    for (const text of describeLocalData(listing.localData, path))
      io.writeError(`${oneLine(`Warning: the upload ${text} in ${path}`)}\n`);
    if (listing.entries.every(({ type }) => type === 'directory')) throw new Error('the directory has no files');
    refuseOutsideLinks(listing.entries, [path]);
    // The upload has a fixed name for "." and "..", so that the name of a checkout does not change the job.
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
