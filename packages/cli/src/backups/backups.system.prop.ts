// The rules of backups, checked against a model: whatever Steppe calls a good backup restores to a state that the volume
// really had, a volume is always wholly old or wholly new, and only the retention that the user has set loses a backup.
import { afterEach, expect, jest, test } from '@jest/globals';
import type { Chunks, StoredBackup } from '@steppe/operations/backups/internal';
import { hasRestic, programOnPath, skipUnless } from '@steppe/testing';
import fc from 'fast-check';
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { BackupWorld, OWNERS } from '../testing/backup-world.js';
import { listTree, TREE, writeTree, type Listing } from '../testing/drawn-volumes.js';

const [FIRST_SEED = 1, LAST_SEED = FIRST_SEED] = (process.env['STEPPE_TEST_BACKUP_SEEDS'] ?? '1-8')
  .split('-')
  .map(Number);
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);
const HOUR_MS = 3_600_000;
const NAMES = Object.values(OWNERS).flat();
const COPY = '"$STEPPE_BACKUP_DIR/data/copy"';
const COPIED = { copy: `100644  ${createHash('sha1').update('dump\n').digest('hex')} 1` };

/** `backup` commands, each with the files that it adds to the volume `data`, or with `undefined` if it is wrong. */
const COMMANDS: readonly (readonly [string | undefined, Listing | undefined])[] = [
  [undefined, {}],
  [undefined, {}],
  [undefined, {}],
  [`umask 022; echo dump | cat > ${COPY}`, COPIED],
  [`umask 022; echo done; echo dump > ${COPY}`, COPIED],
  [`(echo half; false) | gzip > ${COPY}`, undefined],
  ['echo dump > "$STEPPE_BACKUP_DIR/copy"', undefined],
  [`: > ${COPY}`, undefined],
  ['echo dump', undefined],
];

const fault = <Kind extends string>(...kinds: Kind[]) =>
  fc.record({ kind: fc.constantFrom('none' as const, 'none' as const, ...kinds), at: fc.integer({ min: 1, max: 14 }) });
const BACKUP = fc.record({
  step: fc.constant('backup' as const),
  hours: fc.constantFrom(1, 13, 24, 25, 100),
  fault: fault('refused', 'unconfirmed', 'cut', 'cut archive', 'interrupted', 'hidden snapshot', 'lost pack'),
});
const RESTORE = fc.record({
  step: fc.constant('restore' as const),
  choice: fc.nat(),
  fault: fault('refused', 'cut archive', 'full disk', 'power', 'power'),
});
const MOVE = fc.record({ step: fc.constant('move' as const), fault: fault('cut archive', 'full disk', 'power') });
const HISTORY = fc.record({
  command: fc.constantFrom(...COMMANDS),
  keepDaily: fc.integer({ min: 1, max: 2 }),
  timeZone: fc.constantFrom('UTC', 'Pacific/Auckland', 'America/Los_Angeles'),
  journal: fc.constantFrom(undefined, undefined, 'wal', 'delete'),
  steps: fc.tuple(BACKUP, fc.oneof(BACKUP, RESTORE), fc.oneof(BACKUP, RESTORE, MOVE), fc.oneof(BACKUP, MOVE), RESTORE),
  trees: fc.infiniteStream(TREE),
});

type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type Fault = { readonly kind: string; readonly at: number };
type States = Readonly<Record<string, Listing>>;

interface Saved {
  readonly backup: StoredBackup;
  readonly name: string;
  /** The states of all volumes in its run. */
  readonly states: States;
  /** Whether the bucket has lost data since. Such a backup may fail to restore, but must not restore other data. */
  mayBeLost: boolean;
}

const sql = (path: string, text: string): string =>
  execFileSync('sqlite3', ['-cmd', '.timeout 60000', join(path, 'busy.db'), text], { encoding: 'utf8' });

class Model {
  #saved: Saved[] = [];
  #timeMs = Date.UTC(2026, 2, 27, 9);

  constructor(
    readonly world: BackupWorld,
    readonly history: ValueOf<typeof HISTORY>,
  ) {}

  /** The directory that tasks would get, or else the oldest. */
  pathOf(name: string): string {
    const { disks } = this.world.shop;
    const paths = disks.pathsOf(name);
    const inService = paths.filter((path) => !disks.isHeld(path));
    expect(inService.length).toBeLessThan(2);
    return inService[0] ?? paths[0] ?? '';
  }

  get states(): States {
    return Object.fromEntries(NAMES.map((name) => [name, listTree(this.pathOf(name), { hasOwners: name === 'db' })]));
  }

  write(): void {
    for (const name of NAMES) writeTree(this.pathOf(name), this.history.trees.next().value);
  }

  async backUp({ hours, fault: { kind, at } }: ValueOf<typeof BACKUP>): Promise<void> {
    const { world } = this;
    const { url } = world.repository;
    const [, copies] = this.history.command;
    const states = { ...this.states, [OWNERS.shop[0]]: { ...this.states[OWNERS.shop[0]], ...copies } };
    const [hidden] = kind === 'hidden snapshot' ? pickFile(join(url, 'snapshots'), at) : [];
    if (hidden !== undefined) renameSync(hidden, join(url, 'hidden'));
    for (const pack of kind === 'lost pack' ? pickFile(join(url, 'data'), at) : []) {
      rmSync(pack);
      for (const each of this.#saved) each.mayBeLost = true;
    }
    this.#timeMs += hours * HOUR_MS;
    const output = await this.#withFault({ kind, at }, (signal) => world.backUp(signal));
    if (hidden !== undefined) renameSync(join(url, 'hidden'), hidden);

    const listed = (await (await world.open()).list()).backups.filter(({ isTorn }) => !isTorn);
    const added = listed
      .filter(({ timeMs }) => timeMs === this.#timeMs)
      .map((backup) => ({ backup, states, name: nameOf(backup), mayBeLost: false }));
    const has = (name: string): boolean => added.some((each) => each.name === name);
    if (output.includes('Backed up default/shop.')) expect(OWNERS.shop.map(has)).toEqual([true, true]);
    if (output.includes('Backed up volume default/db')) expect(has('db')).toBe(true);
    if (copies === undefined) expect(OWNERS.shop.map(has)).toEqual([false, false]);
    if (kind === 'none') expect([output, has('db'), has(OWNERS.shop[0])]).toEqual([output, true, copies !== undefined]);
    const all = [...this.#saved, ...added];
    this.#saved = all.filter(({ backup }) => listed.some(({ id }) => id === backup.id));
    expect(all.filter((each) => !this.#saved.includes(each) && this.#mustKeep(each, all))).toEqual([]);
  }

  async restore({ choice, fault: planned }: ValueOf<typeof RESTORE>): Promise<void> {
    const chosen = this.#saved[choice % this.#saved.length];
    if (chosen === undefined) return;
    const { shop, repository } = this.world;
    const owner = chosen.name === 'db' ? 'db' : 'shop';
    const names: readonly string[] = OWNERS[owner];
    const line = `backups restore -yes -repository=${repository.url} -backup=${chosen.backup.id} ${owner}`;
    const old = this.states;
    let result = await this.#withFault(planned, () => shop.run(line));
    const isWhole = (name: string, state: Listing | undefined): boolean =>
      this.#saved.some((each) => each.name === name && equals(each.states[name], state));
    if (result.code !== 0) {
      const now = this.states;
      const changed = NAMES.filter((name) => !equals(old[name], now[name]));
      expect(changed.filter((name) => !isWhole(name, now[name]))).toEqual([]);
      // A volume without any backup takes no part in the restore.
      const parts = names.filter((name) => this.#saved.some((each) => each.name === name));
      if (changed.length > 0) expect(parts.map((name) => shop.disks.isHeld(this.pathOf(name)))).not.toContain(false);
      result = await shop.run(line);
    }
    if (result.code !== 0 && this.#saved.some(({ name, mayBeLost }) => mayBeLost && names.includes(name)))
      return void (await shop.succeed(`backups restore -cancel ${owner}`));
    expect(result).toMatchObject({ code: 0, error: '' });
    const now = this.states;
    for (const name of NAMES) {
      const isOfRun = this.#saved.some((each) => each.name === name && each.states === chosen.states);
      if (!names.includes(name)) expect(now[name]).toEqual(old[name]);
      else if (isOfRun) expect(now[name]).toEqual(chosen.states[name]);
      else expect(isWhole(name, now[name]) || equals(now[name], old[name])).toBe(true);
    }
    this.#checkDatabase();
  }

  async move({ fault: planned }: ValueOf<typeof MOVE>): Promise<void> {
    const old = this.states;
    const hasMoved = await this.#withFault(planned, () =>
      this.world.move().then(
        () => true,
        () => false,
      ),
    );
    expect(this.states).toEqual(old);
    if (!hasMoved) await this.world.move();
    expect([this.states, NAMES.map((name) => this.world.shop.disks.pathsOf(name).length)]).toEqual([old, [1, 1, 1]]);
    this.#checkDatabase();
  }

  #checkDatabase(): void {
    if (this.history.journal !== undefined)
      expect(sql(this.pathOf('db'), 'PRAGMA integrity_check; SELECT count(*), sum(n) FROM t')).toBe('ok\n2000|0\n');
  }

  /** Whether a backup is the last of its day, and its day one of the last that have any. */
  #mustKeep({ backup, name }: Saved, all: readonly Saved[]): boolean {
    const { timeZone, keepDaily } = this.history;
    const dayOf = ({ timeMs }: StoredBackup): string => new Date(timeMs).toLocaleDateString('en', { timeZone });
    const own = all.filter((each) => each.name === name).map((each) => each.backup);
    const lastOfDay = new Map(own.map((each) => [dayOf(each), each.timeMs]));
    const isKept = [...lastOfDay.values()].slice(-keepDaily).includes(backup.timeMs);
    // A retry can store a volume twice in one run.
    return isKept && !this.#saved.some((each) => each.name === name && each.backup.timeMs === backup.timeMs);
  }

  async #withFault<T>({ kind, at }: Fault, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { repository, shop } = this.world;
    const stop = new AbortController();
    const isOfCall = kind === 'refused' || kind === 'unconfirmed' || kind === 'cut';
    repository.plan(this.#timeMs, isOfCall ? { kind, at } : undefined);
    let transfers = 0;
    shop.disks.filter = (chunks, { isUpload, name }) => {
      const isHit = (transfers += 1) === (at % 3) + 1;
      if (isHit && kind === 'interrupted') stop.abort(new Error('The run was interrupted.'));
      if (isHit && kind === 'cut archive') return cut(chunks);
      if (isHit && kind === 'full disk' && isUpload) return cut(chunks, new Error('no space left on device'));
      const path = this.pathOf(name);
      const isBusy = name === 'db' && this.history.journal !== undefined && !isUpload && !shop.disks.isHeld(path);
      return isBusy ? whileWriting(path, chunks) : chunks;
    };
    try {
      return await (kind === 'power' ? shop.disks.cutPower(at - 1, () => work(stop.signal)) : work(stop.signal));
    } finally {
      shop.disks.filter = (chunks) => chunks;
      repository.plan(this.#timeMs);
    }
  }
}

const equals = (a: unknown, b: unknown): boolean => JSON.stringify(sorted(a)) === JSON.stringify(sorted(b));
const sorted = (listing: unknown): unknown => Object.entries(listing ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
const nameOf = ({ file }: StoredBackup): string =>
  file.startsWith('host+') ? 'db' : (OWNERS.shop[Number(file.includes('files'))] ?? '');

/** Picks one file below a directory, if it has any. */
function pickFile(directory: string, at: number): readonly string[] {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile())
    .sort((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs);
  return files.filter((_, index) => index === at % files.length);
}

/** Ends an archive after its first header, where its end is hardest to notice. */
async function* cut(chunks: Chunks, error?: Error): Chunks {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(chunk);
  yield Buffer.concat(all).subarray(0, 1_536);
  if (error !== undefined) throw error;
}

/** Each transaction changes every page of the database, and keeps its sum at zero. */
async function* whileWriting(path: string, chunks: Chunks): Chunks {
  const writer = spawn('sqlite3', ['-cmd', '.timeout 60000', join(path, 'busy.db')], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const transaction = 'PRAGMA cache_size = 5; UPDATE t SET n = n + iif(rowid <= 1000, 1, -1); SELECT 1;\n';
  new Readable({
    read(): void {
      this.push(transaction);
    },
  })
    .pipe(writer.stdin)
    .on('error', () => undefined);
  try {
    await once(writer.stdout, 'data');
    yield* chunks;
  } finally {
    writer.kill('SIGKILL');
    await once(writer, 'exit');
  }
}

afterEach(() => void jest.restoreAllMocks());

const hasPeers = hasRestic && programOnPath('sqlite3') !== undefined && process.getuid?.() === 0;

for (const seed of SEEDS)
  skipUnless(
    test,
    hasPeers,
    'it needs root, restic and sqlite3',
  )(`the history of seed ${seed} keeps the rules`, async () => {
    const [history] = fc.sample(HISTORY, { seed, numRuns: 1, unbiased: true }) as [ValueOf<typeof HISTORY>];
    const { command, keepDaily, timeZone, journal, steps } = history;
    const world = await BackupWorld.create(command[0], { keepDaily, keepWeekly: 0, keepMonthly: 0, timeZone });
    const model = new Model(world, history);
    const rows = 'INSERT INTO t SELECT 0, randomblob(900) FROM generate_series(1, 2000)';
    if (journal) sql(model.pathOf('db'), `PRAGMA journal_mode = ${journal}; CREATE TABLE t (n, filler); ${rows}`);
    for (const each of steps) {
      model.write();
      if (each.step === 'backup') await model.backUp(each);
      else if (each.step === 'restore') await model.restore(each);
      else await model.move(each);
    }
  });
