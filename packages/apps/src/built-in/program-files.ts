import type { ApiClient } from '@steppe/api';
import { programFile, type ProgramLocation } from '@steppe/runtime';
import { realpathSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { hashTree, listTree, readPackage, relativeName, sendUploads, uploadSource, type FileTree } from '#workstation';
import { findPackage, readInstallation } from '../project/packages.js';
import { commonDirectory, listDependencies } from '../project/release.js';

/** The files of a program, and its entry point relative to the root. */
type ProgramFiles = FileTree & { readonly module: string };

/** The artifact source of an uploaded program, and its entry point. */
export interface ShippedProgram {
  readonly source: string;
  readonly module: string;
}

/**
 * Lists the files that a program needs to run.
 * @param bundled - the private packages that the program imports. A tarball contains them, whereas a checkout has links
 * to them.
 * @throws an `Error` if a bundle lacks the program
 */
export function listProgram(location: ProgramLocation, bundled: readonly string[] = []): ProgramFiles {
  const file = realpathSync(programFile(location));
  if (file.endsWith('.mjs'))
    return { ...listTree(dirname(file), (each) => each !== file), module: relativeName(dirname(file), file) };
  // A program that is not bundled needs its package and that package's dependencies.
  const own = readPackage(
    file.slice(0, Math.max(...['dist', 'src'].map((name) => file.lastIndexOf(sep + name + sep)))),
  );
  // In a checkout, the API client only links to the runtime package, which its tarball includes.
  const runtime = findPackage(
    '@steppe/runtime',
    realpathSync(findPackage('@steppe/api', own.directory) ?? own.directory),
  );
  const linked = [runtime, ...bundled.map((name) => findPackage(name, own.directory))].flatMap((path) => path ?? []);
  const installation = readInstallation(own, linked);
  const installed = [...installation.local, ...installation.installed];
  const root = dirname(
    commonDirectory(file, [...installed.map((each) => each.directory), ...installation.links.keys()]),
  );
  const { entries } = listDependencies(root, { ...installation, installed });
  const isNeeded = ({ type, path }: FileTree['entries'][number]): boolean =>
    type !== 'file' || /\.(?:[cm]?js|json)$/.test(path);
  return { root, entries: entries.filter(isNeeded), module: relativeName(root, file) };
}

/**
 * Uploads a program to the client's namespace, unless the region already has it.
 * @param name - becomes part of the artifact source, so changing it restarts the tasks
 */
export async function sendProgram(client: ApiClient, files: ProgramFiles, name = 'program'): Promise<ShippedProgram> {
  const upload = await hashTree(name, files);
  await sendUploads({ client, report: () => undefined }, [upload]);
  return { source: uploadSource(upload), module: files.module };
}
