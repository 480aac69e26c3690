import { decompressFile, type Coding } from '../archive/decompress.js';

const CODINGS: ReadonlyMap<string, Coding> = new Map([
  ['gzip', 'gz'],
  ['deflate', 'deflate'],
  ['br', 'br'],
  ['zstd', 'zst'],
  ['bzip2', 'bz2'],
  ['xz', 'xz'],
]);
/** Labels that change nothing. Object stores repeat what the uploader has set, which is often a character set. */
const NO_CODING = /^(?:|identity|none|binary|[78]bit|aws-chunked|utf-?\d+|(?:us-)?ascii|iso-8859-\d+|[^/]*\/.*)$/;
/** Each one multiplies the work that a few bytes can cause. */
const MAX_CODINGS = 2;
/** The first bytes of each format that has a signature, in hexadecimal. */
const SIGNATURES: Readonly<Partial<Record<Coding, string>>> = {
  gz: '1f8b',
  bz2: '425a68',
  xz: 'fd377a585a00',
  zst: '28b52ffd',
};

/**
 * Parses the header `Content-Encoding`.
 * @returns the codings in the order in which they are undone
 */
export function codingsOf(header: string | undefined): readonly Coding[] {
  const labels = (header ?? '').split(',').map((label) => label.trim().toLowerCase());
  const codings = labels
    .filter((label) => !NO_CODING.test(label))
    .map((label) => CODINGS.get(label.replace(/^x-/, '')));
  if (codings.length <= MAX_CODINGS && codings.every((coding) => coding !== undefined)) return codings.toReversed();
  throw new Error(`unsupported Content-Encoding: ${header}; with a header Accept-Encoding, the file is kept as sent`);
}

/**
 * Some servers send a `.tar.gz` unchanged, and name its own compression as its encoding. Others compress it once more.
 * @param own - the compression that the file should have in the end
 * @returns the codings without one that belongs to the file
 */
export async function findAddedCodings(
  path: string,
  codings: readonly Coding[],
  own: Coding | undefined,
): Promise<readonly Coding[]> {
  if (own === undefined || codings.at(-1) !== own) return codings;
  const signature = SIGNATURES[own];
  if (signature === undefined) return codings.slice(0, -1);
  let start = '';
  for await (const chunk of decompressFile(path, codings)) {
    start += chunk.toString('hex', 0, signature.length);
    if (start.length >= signature.length) break;
  }
  return start.startsWith(signature) ? codings : codings.slice(0, -1);
}
