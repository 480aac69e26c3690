import type { Job } from '@steppe/domain';
import type { AdmissionReader, AdmittedJob } from '@steppe/extension';
import { JOBS, type RowIndexes, type StateReader, type Table } from '@steppe/state';
import { jobOfRow, readJob } from '../../scheduling/job-rows.js';

const ALL_NAMESPACES = '*';

/** Records what admission rules read from a snapshot, so that a transaction can check that it is still true. */
export class RecordingReader {
  readonly #snapshot: StateReader;
  /** By query, so that a repeated read is checked once. */
  readonly #checks = new Map<string, (state: StateReader) => boolean>();
  readonly #namespaces = new Set<string>();

  /** For the rules, which may detach its functions. */
  readonly reader: AdmissionReader = Object.freeze({
    jobs: (namespace: string) => {
      this.#namespaces.add(requireText(namespace, 'jobs', 'a namespace'));
      return this.#record(['jobs', namespace], (state) => listJobs(state, namespace), isSameJob);
    },
    job: (namespace: string, id: string) => {
      this.#namespaces.add(requireText(namespace, 'job', 'a namespace'));
      const key = { namespace, id: requireText(id, 'job', 'an id') };
      return this.#record(
        ['job', namespace, id],
        (state) => [readJob(state, key) as AdmittedJob | undefined],
        isSameJob,
      )[0];
    },
    get: <Row extends RowIndexes>(table: Table<Row>, key: string) =>
      this.#record(['get', nameOf(table, 'get'), requireText(key, 'get', 'a key')], (state) => [
        state.get(table, key),
      ])[0],
    rows: <Row extends RowIndexes>(table: Table<Row>) =>
      this.#record(['rows', nameOf(table, 'rows')], (state) => state.rows(table)),
  });

  constructor(snapshot: StateReader) {
    this.#snapshot = snapshot;
  }

  /**
   * Names the writes that would invalidate each other's reads of jobs: those of the namespace, or of all namespaces.
   * @returns `undefined` if no job was read
   */
  conflictScope(namespace: string): string | undefined {
    if (this.#namespaces.size === 0) return undefined;
    return this.#namespaces.size === 1 && this.#namespaces.has(namespace) ? namespace : ALL_NAMESPACES;
  }

  /** Whether every read would give the same result in this state. */
  holdsIn(state: StateReader): boolean {
    return [...this.#checks.values()].every((check) => check(state));
  }

  #record<T>(
    query: readonly string[],
    read: (state: StateReader) => readonly T[],
    isSame: (a: T, b: T) => boolean = Object.is,
  ): readonly T[] {
    const seen = read(this.#snapshot);
    this.#checks.set(JSON.stringify(query), (state) => {
      const now = read(state);
      return now === seen || (now.length === seen.length && now.every((each, at) => isSame(each, seen[at] as T)));
    });
    // A rule may sort its result in place.
    return [...seen];
  }
}

const listJobs = (state: StateReader, namespace: string): readonly AdmittedJob[] =>
  Array.from(
    state.range(JOBS, namespace === ALL_NAMESPACES ? {} : { prefix: `${namespace}/` }),
    (row) => jobOfRow(state, row) as AdmittedJob,
  );

/** Does not tell `pending` from `running`, or each admitted job would invalidate another decision when it starts. */
const isSameJob = (a: Job | undefined, b: Job | undefined): boolean =>
  a === b ||
  (a !== undefined &&
    b !== undefined &&
    a.namespace === b.namespace &&
    a.id === b.id &&
    a.version === b.version &&
    a.jobModifyIndex === b.jobModifyIndex &&
    a.stable === b.stable &&
    a.versionTag?.name === b.versionTag?.name &&
    (a.status === 'dead') === (b.status === 'dead'));

/** Without this check, a mistake in plain JavaScript would read nothing, and a quota would admit everything. */
function requireText(value: unknown, method: string, what: string): string {
  if (typeof value === 'string' && value !== '') return value;
  throw new TypeError(`reader.${method} needs ${what} as a non-empty string`);
}

function nameOf(table: Table | undefined, method: string): string {
  if (typeof table?.name === 'string') return table.name;
  throw new TypeError(`reader.${method} needs a table from defineTable`);
}
