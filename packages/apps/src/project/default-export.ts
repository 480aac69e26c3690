import { readFileSync } from 'node:fs';
import { relativeName, type Package } from '#workstation';
import type { Terms } from '../terms.js';
import type { EntryPoint } from './entry-point.js';
import { isInstalled } from './packages.js';

/**
 * Whether a module of the project may have a default export. Only running it could tell, so this errs towards true.
 * It never decides what runs, but only whether the user is asked.
 */
export function mayExportDefault(module: string): boolean {
  if (isInstalled(module)) return false;
  const text = readFileSync(module, 'utf8');
  return text.includes('export') && /\bdefault\b|module\.exports|export ?=/.test(text);
}

/** For an entry point that no command starts, which may have been written for the node driver. */
export function judgeDefaultExport(project: Package, entry: EntryPoint | undefined, terms: Terms): readonly string[] {
  if (entry === undefined || entry.isSite || entry.isBuiltServer || !mayExportDefault(entry.module)) return [];
  return [
    `${relativeName(project.directory, entry.module)} runs as a program. If it exports a default function that must be called, deploy with ${terms.setting('run', 'function')}`,
  ];
}
