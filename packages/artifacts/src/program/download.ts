import { openBelow, removeTree, using } from '@steppe/client/files';
import { errorMessage } from '@steppe/values';
import { lchownSync, mkdirSync, mkdtempSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import type { DownloadRequest, FileOwner } from '../download/download-request.js';
import { bytePath, bytesOf, walk } from '../files/byte-path.js';
import { refuseOutsideLinks } from '../files/refuse-outside-links.js';
import { selectPart } from '../files/select-part.js';
import { cloneRepository } from '../git/clone-repository.js';
import { parseSource, type ArtifactSource } from '../source/artifact-source.js';
import { CREDENTIALS_HINT, CredentialHosts } from '../source/credential-hosts.js';
import { refuseFileOptions } from '../source/source-options.js';
import { fetchFile, unpackUpload, type WorkDirs } from './fetch-file.js';
import { fetchObjects } from './fetch-objects.js';

/**
 * Downloads an artifact, and checks and unpacks it in a directory of its own.
 * @returns the directory with the result, below the temporary one; `undefined` if the destination already has it
 */
export async function download(request: DownloadRequest): Promise<readonly string[] | undefined> {
  const source = parseSource(request);
  const work = mkdtempSync(join(request.temporaryFolder, 'artifact-'));
  let wanted: string | undefined;
  try {
    wanted = await stage(source, request, { work, files: join(work, 'files') });
    return wanted === undefined ? undefined : relative(request.temporaryFolder, wanted).split(sep);
  } catch (error) {
    throw explainRefusal(error, source, request);
  } finally {
    if (wanted === undefined)
      await using(openBelow(request.temporaryFolder, []), (parent) => removeTree(parent, basename(work)));
  }
}

/** Names the setting if the server wants credentials, and the node's were not allowed. */
function explainRefusal(error: unknown, { url }: ArtifactSource, request: DownloadRequest): unknown {
  const message = errorMessage(error);
  if (message.includes("transport 'http' not allowed"))
    return new Error(`${message} (${CREDENTIALS_HINT} its http:// origin, because the node has a .netrc)`, {
      cause: error,
    });
  const isRefusal = url.protocol.startsWith('http') && /(?:code|error): 40[13]|terminal prompts disabled/.test(message);
  if (!isRefusal || new CredentialHosts(request).has(url)) return error;
  return new Error(`${message} (${CREDENTIALS_HINT} ${url.origin}, and are not sent with insecure or a Host header)`, {
    cause: error,
  });
}

async function stage(
  source: ArtifactSource,
  request: DownloadRequest,
  directories: WorkDirs,
): Promise<string | undefined> {
  const { files } = directories;
  mkdirSync(files);
  let { directory } = source;
  if (source.kind === 'git') directory = await fetchRepository(source, request, directories);
  else if (source.kind === 'upload') await unpackUpload(source, request, directories);
  else if (!(await (source.kind === 's3' ? fetchObjects : fetchFile)(source, request, directories))) return undefined;
  if (source.kind !== 'git' || !request.allowsOutsideLinks) refuseOutsideLinks(files);
  const wanted = selectPart(files, directory);
  if (request.owner !== undefined) changeOwner(wanted, request.owner);
  return wanted;
}

/** @returns the wanted part of the repository */
async function fetchRepository(
  source: ArtifactSource,
  request: DownloadRequest,
  { work, files }: WorkDirs,
): Promise<string> {
  const { isFile, insecure, headers, limits } = request;
  const hosts = new CredentialHosts(request);
  refuseFileOptions(source);
  const url = new URL(source.url);
  let { directory } = source;
  if (isFile && directory === '') {
    // The last part of the path is then a file of the repository.
    const end = url.pathname.lastIndexOf('/');
    directory = decodeURIComponent(url.pathname.slice(end + 1));
    url.pathname = url.pathname.slice(0, end);
  }
  const options = {
    directory: files,
    privateDirectory: join(work, 'private'),
    hosts,
    insecure,
    headers,
    timeoutMs: limits.gitTimeoutMs,
  };
  await cloneRepository({ ...source, url }, options);
  return directory;
}

/** Changes the owner of a directory's contents, recursively. */
function changeOwner(directory: string, { uid, gid }: FileOwner): void {
  walk(bytePath(directory), (path) => lchownSync(bytesOf(path), uid, gid));
}
