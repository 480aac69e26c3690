import { openBelow, type DescendOptions, type Directory } from '@steppe/client/files';
import { basename, dirname } from 'node:path';
import type { Destination } from '../download/download-request.js';

/** Opens a destination as a directory. @throws ENOTDIR for a symlink on the way, which a task may have made */
export const openDestination = ({ root, path }: Destination, options?: DescendOptions): Directory =>
  openBelow(dirname(root), [basename(root), ...path], options);
