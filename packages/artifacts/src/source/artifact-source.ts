import type { DownloadRequest } from '../download/download-request.js';
import { objectUrl } from '../s3/s3-address.js';
import { fullAddress, type SourceKind } from './full-address.js';
import { takeOptions } from './source-options.js';

/** Where an artifact comes from, without the options that are meant for the downloader. */
export interface ArtifactSource {
  readonly kind: SourceKind;
  readonly url: URL;
  /** The wanted part of an archive or repository; empty for all of it. May contain `*`. */
  readonly directory: string;
  /** Options by name, such as `checksum` and `archive`. The others are part of the URL. */
  readonly options: Readonly<Record<string, string>>;
}

/** @throws an `Error` for a source that cannot be downloaded */
export function parseSource({ source, options }: Pick<DownloadRequest, 'source' | 'options'>): ArtifactSource {
  const { kind, address } = fullAddress(source);
  const { rest, directory } = splitDirectory(address);
  if (!URL.canParse(rest)) throw new Error('the source is not a valid URL');
  const url = new URL(rest);
  for (const [name, value] of Object.entries(options)) url.searchParams.set(name, value);
  const taken = takeOptions(kind, url);
  return { kind, url: kind === 's3' ? objectUrl(url, taken['version']) : url, directory, options: taken };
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

/** Splits `https://host/archive.zip//folder?x=y` into the address of the archive and the directory in it. */
function splitDirectory(source: string): { readonly rest: string; readonly directory: string } {
  const [path = '', ...query] = source.split('?');
  const scheme = path.indexOf('://');
  const place = path.indexOf('//', scheme === -1 ? 0 : scheme + 3);
  if (place === -1) return { rest: source, directory: '' };
  const directory = path.slice(place + 2).replace(/^\/+|(?<!\/)\/+$/g, '');
  if (directory.split('/').includes('..'))
    throw new Error('subdirectory component contain path traversal out of the repository');
  return { rest: [path.slice(0, place), ...query].join('?'), directory };
}
