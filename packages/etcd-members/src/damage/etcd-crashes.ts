import { lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import * as v from 'valibot';

export const ROLLED_BACK = 'it lacks writes that it had confirmed, as after a rollback of its disk';
const CORRUPT_DATABASE = 'its database is corrupt';

/** etcd exits with the same codes for every cause, so only its last words tell damage from anything else. */
const SIGNS: Readonly<Record<string, readonly string[]>> = {
  [ROLLED_BACK]: ['is out of range [lastIndex', 'conflict with committed entry', 'has already been bootstrapped'],
  'its database is older than its log': ['failed to find database snapshot file'],
  [CORRUPT_DATABASE]: [
    'invalid database',
    'file size too small',
    'checksum error',
    'freepages:',
    'failed to unmarshal',
    'failed to find revision pair',
  ],
  'its log is corrupt': [
    'wal: ',
    'walpb: ',
    'proto: ',
    'failed to read WAL',
    'failed to repair WAL',
    'cannot use none as id',
    'state.commit ',
    'missing log entry',
  ],
  'its snapshot is corrupt': ['snap: ', 'failed to recover from snapshot'],
};
/** Faults of the machine, which another copy of the data would not cure. */
const OTHER_CAUSES = [
  'no space left',
  'quota exceeded',
  'file too large',
  'read-only file system',
  'input/output error',
  'permission denied',
  'operation not permitted',
  'too many open files',
  'already locked',
  'cannot allocate memory',
  'out of memory',
];
const CRASHES = 3;
/** The supervisor restarts etcd well within this time. */
const FORGET_MS = 60_000;
const ENTRY = v.object({ level: v.picklist(['panic', 'fatal']), msg: lenient.text, error: lenient.text });

/** Recognizes an etcd that keeps crashing because of its data. */
export class EtcdCrashes {
  readonly #clock: Clock;
  #run: { damage?: string | undefined; hasOtherCause?: boolean; awaitsFrame?: boolean } = {};
  #series: { readonly damage: string; readonly count: number; readonly atMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get damage(): string | undefined {
    return this.#count >= CRASHES ? this.#series?.damage : undefined;
  }

  noteLine(line: string): void {
    const run = this.#run;
    const isPanic = line.startsWith('panic: ') || line.startsWith('fatal error: ');
    const entry = tryDecodeJson(ENTRY, line);
    if (isPanic || entry !== undefined) {
      const words = entry === undefined ? line : `${entry.msg}: ${entry.error}`;
      const hasAny = (signs: readonly string[]): boolean => signs.some((sign) => words.includes(sign));
      run.damage ??= Object.entries(SIGNS).find(([, signs]) => hasAny(signs))?.[0];
      run.hasOtherCause ||= hasAny(OTHER_CAUSES);
      run.awaitsFrame = isPanic;
    } else if (run.awaitsFrame === true && line.startsWith('go.etcd.io/')) {
      // The database library trusts its pages, and fails on a wrong one in many ways.
      if (line.startsWith('go.etcd.io/bbolt')) run.damage ??= CORRUPT_DATABASE;
      run.awaitsFrame = false;
    }
  }

  noteExit(): void {
    const { damage, hasOtherCause } = this.#run;
    this.#run = {};
    if (damage === undefined || hasOtherCause === true) this.forget();
    else this.#series = { damage, count: this.#count + 1, atMs: this.#clock.monotonic() };
  }

  forget(): void {
    this.#series = undefined;
  }

  get #count(): number {
    const { count = 0, atMs = 0 } = this.#series ?? {};
    return this.#clock.monotonic() - atMs < FORGET_MS ? count : 0;
  }
}
