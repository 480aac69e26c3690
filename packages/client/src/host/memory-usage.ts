import { freemem, totalmem } from 'node:os';
import { readText, type TextReader } from './text-reader.js';

/** The machine's memory, bytes. */
export interface MemoryUsage {
  readonly totalBytes: number;
  /** Memory available to programs, free or reclaimable. */
  readonly availableBytes: number;
  /** Total minus available memory. */
  readonly usedBytes: number;
  /** Unused memory, not counting caches. */
  readonly freeBytes: number;
}

/** Reads `/proc/meminfo`, or uses the values of Node.js if it does not exist. */
export async function readMemoryUsage({ read = readText }: { readonly read?: TextReader } = {}): Promise<MemoryUsage> {
  const text = await read('/proc/meminfo').catch(() => '');
  const bytes = (field: string): number | undefined => {
    const kibibytes = new RegExp(`^${field}:\\s*(\\d+) kB$`, 'm').exec(text)?.[1];
    return kibibytes === undefined ? undefined : Number(kibibytes) * 1_024;
  };
  const totalBytes = bytes('MemTotal') ?? totalmem();
  const availableBytes = bytes('MemAvailable') ?? freemem();
  const freeBytes = bytes('MemFree') ?? availableBytes;
  return { totalBytes, availableBytes, usedBytes: totalBytes - availableBytes, freeBytes };
}
