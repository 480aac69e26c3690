// The names and formats that nodes share with the commands and the job that save, restore and move host volumes.

/**
 * The parameter of a volume that takes the place of another. Its value identifies the first volume of the line, so
 * that all of them share their backups. The node holds such a volume until somebody has filled and released it.
 */
export const ORIGIN_PARAMETER = 'origin';

/** The action that prints a dump of a job's data. */
export const SAVE_ACTION = 'steppe-save';
/** The prestart task that loads such a dump from {@link DUMP_FILE}, if the file exists. */
export const LOAD_TASK = 'steppe-load';
/** A restore of a dump leaves only this file in the volume. The node deletes it when the load has succeeded. */
export const DUMP_FILE = 'steppe.dump';

/** The size of the JSON, padded with spaces, that follows the tar archive of a volume. */
export const REPORT_BYTES = 4_096;

/** What a node knows about an archive only after it has sent it. */
export interface ArchiveReport {
  /** When the node began to read, by its own clock. */
  readonly StartedMs: number;
  /** Why the files may not be a state that the volume has had. It is empty for a consistent copy. */
  readonly Torn: string;
  /** Why the archive is incomplete. It is empty for a complete one. */
  readonly Error: string;
}
