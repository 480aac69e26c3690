import { stat, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { AgentConfig } from '../schema/agent-schema.js';

/** The file system of a directory. */
export interface DiskSpace {
  readonly path: string;
  /** Without the blocks that are reserved for root. */
  readonly sizeBytes: number;
  readonly availableBytes: number;
  /** 0 if the file system has no fixed number. */
  readonly inodes: number;
  readonly freeInodes: number;
}

/** The file systems of the directories in which an agent stores data, each once. */
export async function readDataDiskSpace({ dataDir, server, client }: AgentConfig): Promise<readonly DiskSpace[]> {
  const paths = [dataDir, server.dataDir, client.stateDir, client.allocDir].filter((path) => path !== '');
  const byDevice = new Map<number, DiskSpace>();
  for (const path of paths) {
    const { device, ...space } = await measureSpace(path);
    if (!byDevice.has(device)) byDevice.set(device, { path, ...space });
  }
  return [...byDevice.values()];
}

/** A directory that does not exist yet will be on the file system of its parent. */
async function measureSpace(path: string): Promise<Omit<DiskSpace, 'path'> & { readonly device: number }> {
  try {
    const [{ dev }, { bsize, blocks, bfree, bavail, files, ffree }] = await Promise.all([stat(path), statfs(path)]);
    const sizeBytes = (blocks - bfree + bavail) * bsize;
    return { device: dev, sizeBytes, availableBytes: bavail * bsize, inodes: files, freeInodes: ffree };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error;
    return measureSpace(dirname(path));
  }
}
