import type { Job } from '@steppe/api';
import type { AgentConfig } from '@steppe/config';
import type { RegionFacts } from './region-facts.js';

/** An upgrade note of the changelog, with a test for whom it concerns. */
export interface Note<Subject> {
  /** The version that has brought the change. */
  readonly version: '0.7.0';
  readonly applies: (subject: Subject) => boolean;
  readonly text: string;
  /** Whether it concerns nearly everybody, and so is shown only if the earlier version is known to run. */
  readonly isGeneral?: boolean;
  /** Whether each job that it concerns needs work. All of them are then named. */
  readonly needsAction?: boolean;
}

export interface JobNote extends Omit<Note<Job>, 'applies'> {
  readonly applies: (job: Job, region: RegionFacts) => boolean;
  /** Whether the jobs that it concerns would fail, so that no agent is upgraded before they are changed. */
  readonly isObstacle?: boolean;
}

export interface Machine {
  readonly config: AgentConfig;
  readonly environment: Readonly<Record<string, string | undefined>>;
}
