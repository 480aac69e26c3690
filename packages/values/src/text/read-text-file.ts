import { readFileSync } from 'node:fs';
import { decodeText } from './decode-text.js';

/** Reads a file that a person may have saved. @throws ENCODING_INVALID, which names the file, or the error of the system */
export const readTextFile = (path: string): string => decodeText(readFileSync(path), { name: path });
