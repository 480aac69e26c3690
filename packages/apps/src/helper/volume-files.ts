// Moves the files of a volume through the standard streams. The node's tar keeps links, holes and names in any encoding.
// oxlint-disable-next-line steppe/child-process -- the helper cannot import other packages
import { spawnSync } from 'node:child_process';
// oxlint-disable-next-line steppe/file-replacement -- the whole file system is flushed before and after
import { chmodSync, existsSync, lstatSync, mkdirSync, readdirSync, renameSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { withCopies } from './backup-copies.js';

/** The staging directory is inside the volume, so that files can be moved into place without a copy. */
const STAGE = '.steppe-restore';
/** A failed restore prints this marker if it has not changed the volume. */
export const UNCHANGED = 'steppe-volume-unchanged';
const FILES_CHANGED = 1;
/** These options make unchanged files produce the same bytes each time, so that restic can deduplicate them. */
const FORMAT = ['--posix', '--sparse', '--sort=name', '--pax-option=delete=atime,delete=ctime'];

/** @returns the exit code */
export function transferVolume(role: 'save' | 'restore', directory: string, options: readonly string[]): number {
  try {
    if (role === 'save') save(directory, options[0]);
    else restore(directory, options);
    return 0;
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    return 1;
  }
}

function save(directory: string, copies: string | undefined): void {
  const first = copies === undefined ? [] : withCopies(copies);
  const code = run('tar', '-cf-', ...FORMAT, '--anchored', `--exclude=./${STAGE}`, ...first, '-C', directory, '.');
  // The exit code for changed files is accepted only from GNU tar, because other programs use it for all errors.
  if (code !== 0 && !(code === FILES_CHANGED && run('tar', '-cf/dev/null', '--anchored', '-T/dev/null') === 0))
    throw new Error('tar could not read all files.');
}

function restore(directory: string, options: readonly string[]): void {
  if (!options.includes('replace') && namesIn(directory).length > 0)
    throw unchanged('The volume has files. To delete them in favour of those of the archive, add -replace.');
  const stage = join(directory, STAGE);
  const [fresh, old] = [join(stage, 'new'), join(stage, 'old')];
  // A signal still ends tar, but must not interrupt the swap of the files.
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  remove(stage);
  for (const path of [fresh, old]) mkdirSync(path, { recursive: true });
  const isUnpacked = run('tar', '-xzpf-', '-C', fresh, '--no-same-owner', '--warning=no-timestamp') === 0;
  chmodSync(fresh, 0o700);
  // An empty result is suspect, because tar treats a short text file as an empty archive.
  if (!isUnpacked || (!options.includes('saved') && namesIn(fresh).length === 0) || run('sync', '-f', fresh) !== 0) {
    remove(stage);
    throw unchanged('The archive could not be unpacked. The volume is unchanged.');
  }
  try {
    moveAll(directory, old);
  } catch (error) {
    moveAll(old, directory);
    remove(stage);
    throw error;
  }
  moveAll(fresh, directory);
  if (run('sync', '-f', directory) !== 0) throw new Error('The files could not be flushed to the disk.');
  remove(stage);
}

function unchanged(problem: string): Error {
  writeSync(1, UNCHANGED);
  return new Error(problem);
}

const namesIn = (directory: string): readonly Buffer[] =>
  readdirSync(directory, 'buffer').filter((name) => ![STAGE, 'lost+found'].includes(name.toString()));

function moveAll(from: string, to: string): void {
  for (const name of namesIn(from)) {
    const within = (directory: string): Buffer => Buffer.concat([Buffer.from(`${directory}/`), name]);
    const stats = lstatSync(within(from));
    // A directory must be writable to be moved to another parent.
    const isLocked = stats.isDirectory() && (stats.mode & 0o200) === 0;
    if (isLocked) chmodSync(within(from), 0o700);
    renameSync(within(from), within(to));
    if (isLocked) chmodSync(within(to), stats.mode);
  }
}

function remove(path: string): void {
  if (!existsSync(path)) return;
  run('find', path, '-type', 'd', '!', '-perm', '-700', '-exec', 'chmod', 'u+rwx', '{}', ';');
  if (run('rm', '-rf', path) !== 0) throw new Error(`${path} could not be deleted.`);
}

function run(program: string, ...args: readonly string[]): number | null {
  // The app's environment is not passed on, because its values could hold options for these programs.
  const { status, error } = spawnSync(program, args, {
    stdio: 'inherit',
    env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
  });
  if (error !== undefined) throw new Error(`The node needs the program ${program}: ${error.message}`);
  return status;
}
