import type { Job } from '@steppe/api';
import type { AgentConfig } from '@steppe/config';
import type { RegionFacts } from './region-facts.js';

/** An upgrade note from the changelog, with a test for whether it applies to a job or a machine. */
export interface Note<Subject> {
  /** The version that introduced the change. */
  readonly version: '0.7.0';
  readonly applies: (subject: Subject) => boolean;
  readonly text: string;
  /** Whether the note applies to nearly everybody. It is then shown only if an earlier version is known to run. */
  readonly isGeneral?: boolean;
  /** Whether each affected job needs a change. The report then names all of them. */
  readonly needsAction?: boolean;
}

export interface JobNote extends Omit<Note<Job>, 'applies'> {
  readonly applies: (job: Job, region: RegionFacts) => boolean;
  /** Whether the affected jobs would fail. No agent is upgraded until they have been changed. */
  readonly isObstacle?: boolean;
}

export interface Machine {
  readonly config: AgentConfig;
  readonly environment: Readonly<Record<string, string | undefined>>;
}
