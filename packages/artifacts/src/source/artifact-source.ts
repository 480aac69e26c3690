import type { DownloadRequest } from '../download/download-request.js';
import type { SourceKind } from './full-address.js';
import { fullAddress } from './full-address.js';
import { splitDirectory } from './split-directory.js';

/** Where an artifact comes from, without the options that are meant for the downloader. */
export interface ArtifactSource {
  readonly kind: SourceKind;
  readonly url: URL;
  /** The wanted part of an archive or repository; empty for all of it. May contain `*`. */
  readonly folder: string;
  /** Options by name, such as `checksum` and `archive`. The others are part of the URL. */
  readonly options: Readonly<Record<string, string>>;
}

/** Options that the downloader takes out of the URL. */
const COMMON_OPTIONS = ['checksum', 'archive', 'filename'];
const OPTIONS: Readonly<Record<SourceKind, readonly string[]>> = {
  http: [],
  git: ['ref', 'depth', 'sshkey'],
  s3: ['region', 'aws_access_key_id', 'aws_access_key_secret', 'aws_access_token', 'aws_profile'],
};

/** @throws an `Error` for a source that cannot be downloaded */
export function parseSource({ source, options }: Pick<DownloadRequest, 'source' | 'options'>): ArtifactSource {
  const { kind, address } = fullAddress(source);
  const { rest, folder } = splitDirectory(address);
  if (!URL.canParse(rest)) throw new Error('the source is not a valid URL');
  const url = new URL(rest);
  for (const [name, value] of Object.entries(options)) url.searchParams.set(name, value);
  const taken: Record<string, string> = {};
  for (const name of [...COMMON_OPTIONS, ...OPTIONS[kind]]) {
    const value = url.searchParams.get(name);
    if (value === null) continue;
    taken[name] = value;
    // Deleting a missing parameter would still re-encode the query, which could break a signature.
    url.searchParams.delete(name);
  }
  return { kind, url, folder, options: taken };
}

/** The name of a downloaded file: the option `filename`, or the last part of the path. */
export function fileNameOf({ url, options }: ArtifactSource): string {
  const name = options['filename'] ?? lastPart(url);
  if (/^\.{0,2}$|[/\0]/.test(name)) throw new Error(`the source has no usable file name: ${JSON.stringify(name)}`);
  return name;
}

function lastPart({ pathname }: URL): string {
  const part = pathname.split('/').findLast((each) => each !== '') ?? '';
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
