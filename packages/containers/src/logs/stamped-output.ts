import type { FilePosition } from '@steppe/client';
import { openBelow, using } from '@steppe/client/files';
import { readRegularSync } from '@steppe/client/internal';
import { basename, dirname } from 'node:path';
import { timestampAt } from './terminal-decoder.js';

/** The end of a terminal's output that an earlier release wrote to the log files together with its timestamps. */
export interface StampedOutput {
  /** Time of its first entry; empty if it starts with the container. */
  readonly time: string;
  /** Its length, including the timestamps. */
  readonly bytes: number;
}

export interface StampedFiles {
  readonly folder: string;
  readonly name: string;
  readonly maxBytes: number;
  readonly end: FilePosition;
}

const NEWLINE = 0x0a;
/** Larger files are not read, because that would stall the agent. */
const MAX_READ_BYTES = 64 * 1_048_576;

/**
 * Finds the latest timestamp in the files, which locates their end even if the engine has rotated its log.
 * @param bytes - length of the container's whole output
 */
export function stampedOutput(files: StampedFiles, bytes: number): StampedOutput {
  const both = Buffer.concat([files.end.number - 1, files.end.number].map((number) => readContent(files, number)));
  const own = both.subarray(Math.max(0, both.length - bytes));
  for (let end = own.length; end > 0; ) {
    const start = own.lastIndexOf(NEWLINE, end - 1) + 1;
    const time = timestampAt(own, start);
    if (time !== '') return { time, bytes: own.length - own.indexOf(`${time} `, 0, 'latin1') };
    end = start - 1;
  }
  return { time: '', bytes };
}

function readContent({ folder, name, maxBytes }: StampedFiles, number: number): Buffer {
  const shared = dirname(folder);
  try {
    return using(openBelow(dirname(shared), [basename(shared), basename(folder)]), (logs) =>
      using(logs.entry(`${name}.${number}`), (file) => readRegularSync(file, Math.min(maxBytes, MAX_READ_BYTES))),
    );
  } catch {
    // Rotation or the task has removed the file.
    return Buffer.alloc(0);
  }
}
