import type { Position } from '@steppe/hcl';

/** An error or a warning. It has a position unless the job was given as an object, or the cause is not in a file. */
export interface JobFinding {
  readonly message: string;
  /** The name of the job file, or of a file with variables. */
  readonly file?: string;
  /** Starts at 1. */
  readonly line?: number;
  /** Starts at 1. */
  readonly column?: number;
}

export const findingAt = (message: string, file: string, at: Position | undefined): JobFinding =>
  at === undefined || at.line === 0 ? { message } : { message, file, line: at.line, column: at.column };
