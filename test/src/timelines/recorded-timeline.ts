import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The changed fields of one object, with the names of the API. */
export type ChangedRow = Readonly<Record<string, unknown>> & { readonly id: string };

export interface RecordedWrite {
  /** Type of its events. */
  readonly event: string;
  readonly jobs?: readonly ChangedRow[];
  readonly evaluations?: readonly ChangedRow[];
  readonly deployments?: readonly ChangedRow[];
  readonly allocations?: readonly ChangedRow[];
}

export interface RecordedStep {
  /** Method and path, or a remark in parentheses. */
  readonly request: string;
  readonly body?: Readonly<Record<string, unknown>>;
  readonly status?: number;
  readonly reply?: unknown;
  readonly writes?: readonly RecordedWrite[];
  /** What clients see after the step. */
  readonly after?: Readonly<Record<string, unknown>>;
}

/** What Nomad did after a series of requests. */
export interface RecordedTimeline {
  readonly scenario: string;
  readonly about: string;
  readonly steps: readonly RecordedStep[];
}

const DIRECTORY = fileURLToPath(new URL('../../recorded-deployments/', import.meta.url));

export const readTimeline = (scenario: string): RecordedTimeline =>
  JSON.parse(readFileSync(`${DIRECTORY}${scenario}.json`, 'utf8')) as RecordedTimeline;

/** The names of all recordings. */
export const recordings = (): readonly string[] =>
  readdirSync(DIRECTORY)
    .filter((name) => name.endsWith('.json'))
    .map((name) => name.replace('.json', ''))
    .toSorted();

/** The ids of the jobs that a timeline registers. */
export const jobsOf = ({ steps }: RecordedTimeline): readonly string[] => [
  ...new Set(steps.flatMap(({ body }) => (body?.['Job'] as { readonly ID?: string } | undefined)?.ID ?? [])),
];
