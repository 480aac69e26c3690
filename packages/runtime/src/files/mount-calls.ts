import { realpathSync, type StatsFs } from 'node:fs';
import type { Socket } from 'node:net';
import { SystemClock } from '../clock/system-clock.js';
import { startProgram } from '../program/start-program.js';
import { raceDeadline } from '../waiting/abort-scope.js';
import type { MountInfo } from './mount-table.js';
import { findRemoteMount, listRemoteMounts } from './remote-mounts.js';

export type FileSystemFigures = Pick<StatsFs, 'bsize' | 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree'>;

interface MountAnswer {
  /** `undefined` if the call has failed, as for a missing path. */
  readonly figures: FileSystemFigures | undefined;
  /** Whether it is a FUSE mount whose daemon has exited. */
  readonly isDisconnected: boolean;
}

interface Call {
  readonly path: string;
  readonly startedMs: number;
  /** `undefined` if it was killed. */
  readonly answer: Promise<MountAnswer | undefined>;
  readonly kill: () => void;
}

/** Long enough for an automount, or for a disk to spin up. */
const REQUIRED_WITHIN_MS = 20_000;
/** A waiting call keeps its mount busy, which would prevent `umount`. */
const KILL_AFTER_MS = 60_000;
const clock = new SystemClock();

/** The one outstanding call of each file system, by its device. The state is that of the process, like its threads. */
const calls = new Map<string, Call>();
const stuck = new Map<string, MountInfo>();
let endsCallsAtExit = false;

/**
 * Looks up a path on a remote mount, and reads the figures of its file system. A child process does that, because a
 * thread cannot be taken back from a call that hangs.
 * @throws MOUNT_NOT_ANSWERING, at once if the outstanding call is already older than the timeout
 */
export async function askMount(mount: MountInfo, path: string, timeoutMs: number): Promise<MountAnswer> {
  const { deviceId, mountpoint, type } = mount;
  const reason = (): Error => {
    stuck.set(mountpoint, mount);
    const message = `the ${type} file system at ${mountpoint} does not answer`;
    return Object.assign(new Error(message), { code: 'MOUNT_NOT_ANSWERING' });
  };
  for (;;) {
    const call = calls.get(deviceId) ?? startCall(deviceId, path);
    const leftMs = call.startedMs + timeoutMs - clock.monotonic();
    if (leftMs <= 0) throw reason();
    const answer = await raceDeadline({ clock, timeoutMs: leftMs, reason }, () => call.answer);
    if (answer === undefined) throw reason();
    if (call.path === path) return answer;
  }
}

/**
 * Call it before touching paths that an operator or a job has chosen. It resolves at once for local ones.
 * @throws MOUNT_NOT_ANSWERING
 */
export async function requireMounts(...paths: readonly string[]): Promise<void> {
  for (const path of new Set(paths)) {
    const mount = path === '' || path.includes('\0') ? undefined : findRemoteMount(path);
    if (mount !== undefined) await askMount(mount, path, REQUIRED_WITHIN_MS);
  }
}

/** Like {@link requireMounts}, for a directory and what is mounted inside of it. */
export async function requireMountsBelow(directory: string): Promise<void> {
  const mountpoints = listRemoteMounts().map(({ mountpoint }) => mountpoint);
  if (mountpoints.length === 0) return;
  await requireMounts(directory);
  let root: string;
  try {
    root = realpathSync(directory);
  } catch {
    return;
  }
  await requireMounts(...mountpoints.filter((mountpoint) => mountpoint.startsWith(`${root}/`)));
}

/** The mounts that have missed a deadline, and have not answered since. */
export function listStuckMounts(): readonly MountInfo[] {
  for (const [key, { deviceId }] of stuck) {
    if (!listRemoteMounts().some((each) => each.mountpoint === key && each.deviceId === deviceId)) stuck.delete(key);
  }
  return [...stuck.values()];
}

function startCall(deviceId: string, path: string): Call {
  const child = startProgram('stat', ['-f', '-c', '%S %b %f %a %c %d', '--', path], {
    env: { PATH: '/usr/bin:/bin:/run/current-system/sw/bin' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const kill = (): void => void child.kill('SIGKILL');
  const timer = setTimeout(kill, KILL_AFTER_MS).unref();
  let output = '';
  child.unref();
  for (const stream of [child.stdout, child.stderr]) {
    (stream as Socket | undefined)?.unref().on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  // A failed start also closes. Without the program, callers go on as they would on a local disk.
  child.on('error', () => undefined);
  const answer = new Promise<MountAnswer | undefined>((resolve) => {
    child.once('close', (code) => {
      clearTimeout(timer);
      calls.delete(deviceId);
      if (code === null) return resolve(undefined);
      for (const [key, mount] of stuck) if (mount.deviceId === deviceId) stuck.delete(key);
      resolve({
        figures: code === 0 ? parseFigures(output) : undefined,
        isDisconnected: /not connected|connection abort/i.test(output.slice(output.lastIndexOf(':'))),
      });
    });
  });
  if (!endsCallsAtExit) process.once('exit', () => calls.forEach((call) => call.kill()));
  endsCallsAtExit = true;
  const call = { path, startedMs: clock.monotonic(), answer, kill };
  calls.set(deviceId, call);
  return call;
}

function parseFigures(line: string): FileSystemFigures {
  const [bsize = 0, blocks = 0, bfree = 0, bavail = 0, files = 0, ffree = 0] = line.split(' ').map(Number);
  return { bsize, blocks, bfree, bavail, files, ffree };
}
