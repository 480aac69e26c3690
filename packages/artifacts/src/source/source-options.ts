import { isFalse } from '../archive/archive-kind.js';
import type { SourceKind } from './full-address.js';

type Options = Readonly<Record<string, string>>;

/** Options that the downloader takes out of the URL. */
const COMMON_OPTIONS = ['checksum', 'archive', 'filename'];
const OPTIONS: Readonly<Record<SourceKind, readonly string[]>> = {
  http: [],
  upload: [],
  git: ['ref', 'depth', 'sshkey'],
  s3: ['version', 'region', 'aws_access_key_id', 'aws_access_key_secret', 'aws_access_token', 'aws_profile'],
};
/** Parameters that stay in the URL. S3 ignores those that it does not know; it knows these, mostly of presigned URLs. */
const PASSED_ON: Readonly<Record<SourceKind, (name: string) => boolean>> = {
  http: () => true,
  git: () => false,
  upload: () => false,
  s3: (name) => /^(?:versionId|AWSAccessKeyId|Expires|Signature|x-id|response-.*|[Xx]-[Aa]mz-.*)$/.test(name),
};

/**
 * Removes the downloader's options from a URL, and returns them.
 * @throws an `Error` for a parameter that would have no effect
 */
export function takeOptions(kind: SourceKind, url: URL): Options {
  const taken: Record<string, string> = {};
  for (const name of [...COMMON_OPTIONS, ...OPTIONS[kind]]) {
    const [value, ...others] = url.searchParams.getAll(name);
    if (value === undefined) continue;
    if (others.some((other) => other !== value)) throw new Error(`the option ${name} has several values`);
    taken[name] = value;
    // Deleting a missing parameter would still re-encode the query, which could break a signature.
    url.searchParams.delete(name);
  }
  const unknown = [...url.searchParams.keys()].find((name) => !PASSED_ON[kind](name));
  if (unknown === undefined) return taken;
  const known = [...(kind === 'git' ? [] : COMMON_OPTIONS), ...OPTIONS[kind]].join(', ');
  throw new Error(`unknown option ${JSON.stringify(unknown)}; ${kind} sources have ${known}`);
}

interface WithOptions {
  readonly url: URL;
  readonly options: Options;
}

/** The name of an option that makes sense only for a single file, if the source has one. */
export function fileOptionOf({ url, options }: WithOptions): string | undefined {
  if (options['checksum'] !== undefined) return 'checksum';
  if (url.searchParams.has('versionId')) return 'version';
  if (options['archive'] && !isFalse(options['archive'])) return 'archive';
  return options['filename'] ? 'filename' : undefined;
}

/** @throws an `Error` if the source of a directory or repository has an option for a single file */
export function refuseFileOptions(source: WithOptions): void {
  const name = fileOptionOf(source);
  if (name !== undefined) throw new Error(`${name} cannot be specified for directory download`);
}
