import type { Dirent } from 'node:fs';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Matcher } from 'picomatch';
import type { Budget } from '../evaluation/budget.js';
import { loadPicomatch } from './libraries.cjs';

/** Finds regular files below a directory whose relative paths match a pattern. Unreadable directories are skipped. */
export function findFiles(root: string, pattern: string, budget: Budget): readonly string[] {
  const picomatch = loadPicomatch();
  const matches: Matcher = picomatch(pattern, { dot: true, noextglob: true, nonegate: true });
  // Only directories that may contain matches are opened.
  const { base } = picomatch.scan(pattern, { noext: true, nonegate: true });
  const depth = pattern.includes('**') ? Infinity : pattern.split('/').length;
  const found: string[] = [];
  const pending = [base === pattern ? '' : base];
  for (let directory = pending.pop(); directory !== undefined; directory = pending.pop()) {
    for (const entry of listEntries(join(root, directory))) {
      budget.takeSteps(1);
      const name = directory === '' ? entry.name : `${directory}/${entry.name}`;
      if (entry.isDirectory()) {
        if (name.split('/').length < depth) pending.push(name);
      } else if (matches(name) && isFile(entry, join(root, name))) found.push(name);
    }
  }
  budget.takeElements(found.length);
  return found;
}

function listEntries(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Whether an entry is a file. Links are followed; broken and circular ones are not files. */
function isFile(entry: Dirent, path: string): boolean {
  if (!entry.isSymbolicLink()) return entry.isFile();
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
