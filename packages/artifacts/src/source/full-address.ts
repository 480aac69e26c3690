export type SourceKind = 'http' | 'git' | 's3' | 'upload';

interface FullAddress {
  readonly kind: SourceKind;
  /** With a scheme. */
  readonly address: string;
}

const HOSTED = /^(?:www\.)?((?:github|gitlab)\.com|bitbucket\.org)\/([^/?]+)\/([^/?]+?)(?:\.git)?(?=[/?]|$)(.*)$/s;
const SCHEMES: Readonly<Record<SourceKind, readonly string[]>> = {
  http: ['http', 'https'],
  git: ['http', 'https', 'ssh', 'git'],
  s3: ['http', 'https'],
  upload: ['sha256'],
};

/**
 * Expands shorthand sources such as `github.com/owner/name`, and parses prefixes such as `git::`.
 * @throws an `Error` for a source that cannot be downloaded
 */
export function fullAddress(source: string): FullAddress {
  const [, prefix, given = source] = /^([a-z0-9]+)::(.*)$/is.exec(source) ?? [];
  const { kind, address } = written(given);
  const wanted = prefix === undefined ? kind : kindOf(prefix);
  const scheme = /^([a-z][a-z0-9+.-]*):/i.exec(address)?.[1]?.toLowerCase() ?? 'file';
  if (!SCHEMES[wanted].includes(scheme)) throw notSupported(scheme);
  return { kind: wanted, address };
}

function kindOf(prefix: string): SourceKind {
  if (prefix === 'git' || prefix === 's3' || prefix === 'upload') return prefix;
  if (prefix === 'http' || prefix === 'https') return 'http';
  throw notSupported(prefix);
}

function written(source: string): FullAddress {
  const [, endpoint = ''] = /^s3:\/\/([^/?]*)/i.exec(source) ?? [];
  if (/[.:]|^localhost$/.test(endpoint)) return { kind: 's3', address: source.replace(/^s3/i, 'https') };
  if (endpoint !== '') throw new Error(`s3:// needs a host, as in s3://${endpoint}.s3.REGION.amazonaws.com/KEY`);
  if (/^[a-z][a-z0-9+.-]*:\/\//i.test(source)) {
    const isOfGit = /^(?:ssh|git):/i.test(source);
    return { kind: isOfGit ? 'git' : 'http', address: source };
  }
  const [, user, host, path] = /^([\w.-]+)@([\w.-]+):(.*)$/s.exec(source) ?? [];
  if (user !== undefined) return { kind: 'git', address: `ssh://${user}@${host}/${path?.replace(/^\/(?!\/)/, '')}` };
  const [, site, owner, name, rest = ''] = HOSTED.exec(source) ?? [];
  if (site !== undefined) {
    // Directories may follow the name of the repository without a double slash.
    const directory = rest.replace(/^\/(?!\/)(?=[^?])/, '//');
    return { kind: 'git', address: `https://${site}/${owner}/${name}.git${directory}` };
  }
  if (/^[\w.-]+\.amazonaws\.com\//.test(source)) return { kind: 's3', address: `https://${source}` };
  return { kind: 'http', address: source };
}

/** Local sources are not supported, so that jobs cannot read the node's files. */
export const notSupported = (scheme: string): Error => new Error(`download not supported for scheme '${scheme}'`);
