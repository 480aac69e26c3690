import { watch } from 'node:fs';
import type { Directory } from './directory.js';

/** Reports the next change of an entry, even after the handle is closed. @returns a function that cancels the watch */
export function watchOnce(directory: Directory, onChange: () => void): () => void {
  const report = (): void => {
    watcher.close();
    onChange();
  };
  const watcher = watch(directory.pinnedPath, { persistent: false }, report).on('error', report);
  return () => watcher.close();
}
