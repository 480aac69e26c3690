import loadMediaTypes from './load-media-types.cjs';

/** The fallback media type. */
export const BINARY = 'application/octet-stream';
/** Number of bytes that are sniffed if the file name does not tell the type. */
export const SNIFFED_BYTES = 512;

/**
 * Finds the media type of a file by the extension of its name, or else by its first bytes.
 * @param start - reads the first {@link SNIFFED_BYTES}
 */
export async function detectContentType(name: string, start: () => Promise<Uint8Array>): Promise<string> {
  const type = loadMediaTypes().lookup(name) || sniffed(await start());
  return type.startsWith('text/') ? `${type}; charset=utf-8` : type;
}

function sniffed(bytes: Uint8Array): string {
  if (bytes.some(isControl)) return BINARY;
  const isPage = /^\s*<(!doctype html|html|head|body)\b/i.test(Buffer.from(bytes).toString('latin1'));
  return isPage ? 'text/html' : 'text/plain';
}

/** Whether a byte does not occur in text: control characters other than white space and escape. */
const isControl = (byte: number): boolean => byte < 0x20 && !(byte >= 0x09 && byte <= 0x0d) && byte !== 0x1b;
