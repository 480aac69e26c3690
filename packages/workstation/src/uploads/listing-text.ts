import { formatBytes, oneLine } from '@steppe/values/internal';
import { relativeName, type Listing } from './file-tree.js';

const MAX_NAMES = 10;

/** Tells the user how much is packed, and which files are not. */
export function listingText(subject: string, { root, entries, omitted }: Listing): string {
  const files = entries.filter((entry) => entry.type === 'file');
  const bytes = files.reduce((sum, { size }) => sum + size, 0);
  const names = omitted.slice(0, MAX_NAMES).map((path) => relativeName(root, path));
  const more = omitted.length > MAX_NAMES ? ` and ${omitted.length - MAX_NAMES} more` : '';
  const without = names.length === 0 ? '' : `; leaving out ${names.join(', ')}${more}`;
  const count = `${files.length} file${files.length === 1 ? '' : 's'}`;
  return `${oneLine(`Packing ${subject}: ${count}, ${formatBytes(bytes)}${without}`)}\n`;
}
