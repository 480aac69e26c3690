import type { BackupProblem } from '@steppe/apps/internal';

/** The kinds of failures that records store, each with a summary that quotes no output. */
export const FAILURES = {
  missed: 'A backup that was due is missing',
  killed: 'A run was killed before its end',
  unplaced: 'A backup cannot be placed, because its node is absent or lacks room',
  repository: 'The repository cannot be used',
  corrupt: 'The repository is corrupt, so some older backups cannot be restored',
  ingress: 'The program of the ingress was not backed up',
  region: 'The region was not backed up',
  uploads: 'No server has one of the uploads, so no old backup is deleted',
  retention: 'Old backups were not deleted',
  apps: 'An app or a volume was not backed up',
  record: 'The result of an app or a volume was not recorded',
  app: 'Its backup has failed',
  shared: 'Its backup has failed, for a cause outside the app',
};

export type FailureKind = keyof typeof FAILURES;

const SUMMARIES: ReadonlyMap<string | undefined, string> = new Map(Object.entries(FAILURES));

/**
 * Describes a problem by its kind alone, because its recorded text can quote restic. Records of Steppe 0.6.0 have no
 * kind.
 */
export const summarizeProblem = ({ kind }: BackupProblem): string =>
  SUMMARIES.get(kind) ?? 'The last backup has failed';
