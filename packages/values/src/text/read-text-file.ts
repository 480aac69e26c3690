import { readFileSync } from 'node:fs';
import { decodeText } from './decode-text.js';

/**
 * Reads a text file, and decodes it with {@link decodeText}.
 * @throws ENCODING_INVALID, which names the file, or the error of the system
 */
export const readTextFile = (path: string): string => decodeText(readFileSync(path), { name: path });
