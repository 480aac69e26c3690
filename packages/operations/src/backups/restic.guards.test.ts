import { afterEach, expect, jest, test } from '@jest/globals';
import { Readable } from 'node:stream';
import type { Chunks } from './restic-process.js';
import { Restic } from './restic.js';

interface Snapshot {
  readonly id: string;
  readonly hostname: string;
  readonly time: string;
  readonly paths: readonly string[];
  readonly tags: readonly string[];
}

/** Keeps the newest backup of each file. */
const retain = async (restic: Restic, sinceMs = 0): Promise<void> =>
  restic.retain(await restic.list(), sinceMs, (all) =>
    all.filter((each) => all.findLast(({ file }) => file === each.file) !== each),
  );
const flagOf = (args: readonly string[], name: string): string =>
  args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3) ?? '';
const content = (text: string): Chunks => Readable.from([Buffer.from(text)]);

async function* cutOff(): Chunks {
  yield* content('half');
  throw new Error('the input was cut off');
}

/** Imitates the commands of restic. */
class FakeRepository {
  snapshots: Snapshot[] = [];
  /** The IDs that the storage lists although `restic snapshots` leaves them out. */
  unreadable: () => readonly string[] = () => [];
  pruned = 0;
  #count = 0;

  constructor() {
    jest.spyOn(Restic.prototype, 'run').mockImplementation((args, input) => this.#run(args, input));
  }

  open(host: string): Restic {
    return Reflect.construct(Restic, [{}, { host }]);
  }

  get ids(): readonly string[] {
    return this.snapshots.map(({ id }) => id);
  }

  async #run(args: readonly string[], input: Chunks | undefined): Promise<string> {
    const command = args.find((arg) => !arg.startsWith('-'));
    if (command === 'list') return [...this.ids, ...this.unreadable(), ''].join('\n');
    if (command === 'snapshots') return JSON.stringify(this.snapshots.toReversed());
    if (command === 'backup') await this.#backUp(args, input);
    if (command === 'forget') this.snapshots = this.snapshots.filter(({ id }) => !args.includes(id));
    if (args.includes('--prune')) this.pruned += 1;
    return '';
  }

  /** As in restic, even an input that fails leaves a snapshot. */
  async #backUp(args: readonly string[], input: Chunks | undefined): Promise<void> {
    this.#count += 1;
    this.snapshots.push({
      id: `s${this.#count}`,
      hostname: flagOf(args, 'host'),
      time: new Date(this.#count * 1_000).toJSON(),
      paths: [`/${flagOf(args, 'stdin-filename')}`],
      tags: flagOf(args, 'tag').split(','),
    });
    for await (const _ of input ?? []);
  }
}

afterEach(() => void jest.restoreAllMocks());

test('only files that were stored to their end are listed, the oldest first', async () => {
  const restic = new FakeRepository().open('eu');
  expect(await restic.store('a', content('one'))).toBe(3);
  await expect(restic.store('a', cutOff())).rejects.toThrow('cut off');
  await restic.store('b', content('three'));
  expect(await restic.list()).toMatchObject({
    backups: [
      { id: 's1', host: 'eu', file: 'a', timeMs: 1_000, bytes: 3 },
      { id: 's4', host: 'eu', file: 'b', timeMs: 4_000, bytes: 5 },
    ],
    unreadable: [],
  });
});

test('retention keeps the newest complete backup of each file, although a later one is incomplete', async () => {
  const repository = new FakeRepository();
  const restic = repository.open('eu');
  for (const file of ['a', 'a', 'b']) await restic.store(file, content('data'));
  await expect(restic.store('a', cutOff())).rejects.toThrow('cut off');
  await retain(restic);
  expect([repository.ids, repository.pruned]).toEqual([['s3', 's4', 's5', 's6'], 1]);
});

test('retention leaves the snapshots of other regions and other programs alone', async () => {
  const repository = new FakeRepository();
  const [own, other] = [repository.open('eu'), repository.open('us')];
  for (const restic of [other, other, own]) await restic.store('a', content('data'));
  await expect(other.store('a', cutOff())).rejects.toThrow('cut off');
  const foreign = { hostname: 'eu', time: new Date(0).toJSON(), paths: ['/a'] };
  repository.snapshots.unshift({ ...foreign, id: 'tagged', tags: ['weekly'] }, { ...foreign, id: 'plain', tags: [] });
  const before = repository.ids;
  await retain(own);
  expect(repository.ids).toEqual(before);
});

test('nothing is deleted while a snapshot is unreadable, because it may be the mark of a complete file', async () => {
  const repository = new FakeRepository();
  const restic = repository.open('eu');
  for (const file of ['a', 'a']) await restic.store(file, content('data'));
  repository.snapshots.pop();
  repository.unreadable = () => ['s4'];
  await expect(retain(restic)).rejects.toThrow(/^restic cannot read the snapshot s4$/);
  expect([repository.ids, repository.pruned]).toEqual([['s1', 's2', 's3'], 0]);
  expect(await restic.list()).toMatchObject({ backups: [{ id: 's1' }], unreadable: ['s4'] });
});

test('a snapshot that is deleted during a listing does not count as unreadable', async () => {
  const repository = new FakeRepository();
  const vanishing = ['gone'];
  repository.unreadable = () => vanishing.splice(0);
  expect((await repository.open('eu').list()).unreadable).toEqual([]);
});

test('a repository without incomplete files is never asked to forget nothing', async () => {
  const restic = new FakeRepository().open('eu');
  await retain(restic);
  expect(jest.spyOn(Restic.prototype, 'run')).not.toHaveBeenCalledWith(['forget', '--prune']);
});

test('a backup of an earlier run stays if the storage fails to list its mark', async () => {
  const repository = new FakeRepository();
  const restic = repository.open('eu');
  await restic.store('a', content('data'));
  repository.snapshots.pop();
  await retain(restic, 5_000);
  expect(repository.ids).toEqual(['s1']);
});

test('a copy that may be torn is listed as such, and has no mark that calls it complete', async () => {
  const repository = new FakeRepository();
  const restic = repository.open('eu');
  await restic.store('a', content('data'), { isTorn: () => true });
  expect((await restic.list()).backups).toMatchObject([{ isTorn: true }]);
  expect(repository.snapshots.flatMap(({ tags }) => tags)).not.toContain('steppe-complete');
});
