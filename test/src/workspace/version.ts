import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './workspace-dirs.js';

/** The version of Steppe, which only the root package.json defines. */
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string };

export const isPrerelease = version.includes('-');
