import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';

export const CAN_HANG_MOUNTS = process.getuid?.() === 0 && existsSync('/dev/fuse');
export const CAN_FREEZE_DISKS = process.getuid?.() === 0 && existsSync('/dev/loop-control');

/** Mounts a file system that never answers, like an NFS share whose server is off. @returns a function that removes it */
export function hangMount(path: string): () => void {
  mkdirSync(path, { recursive: true });
  const device = openSync('/dev/fuse', 'r+');
  const options = 'fd=3,rootmode=40000,user_id=0,group_id=0,allow_other';
  execFileSync('mount', ['-i', '-t', 'fuse', '-o', options, 'nas:/export', path], {
    stdio: ['ignore', 'pipe', 'pipe', device],
  });
  return () => {
    spawnSync('umount', ['-c', '-l', path]);
    closeSync(device);
  };
}

/** Mounts a new disk of its own, which {@link freezeDisk} can stall. @returns whether the machine allows that */
export function mountDisk(path: string, megabytes: number): boolean {
  const image = `${path}.img`;
  mkdirSync(path, { recursive: true });
  writeFileSync(image, '');
  truncateSync(image, megabytes * 2 ** 20);
  const script = 'mkfs.ext4 -q -m0 "$0" && mount -o loop "$0" "$1" && rmdir "$1/lost+found"';
  return spawnSync('sh', ['-c', script, image, path]).status === 0;
}

/** Makes every write to a disk wait. @returns a function that lets them go on */
export function freezeDisk(path: string): () => void {
  execFileSync('fsfreeze', ['--freeze', path]);
  return () => void spawnSync('fsfreeze', ['--unfreeze', path]);
}

/** Takes a snapshot of a disk from {@link mountDisk}. @returns the path of the image */
export function copyDisk(path: string): string {
  requireOwnDisk(path);
  const thaw = freezeDisk(path);
  try {
    return copyImage(path);
  } finally {
    thaw();
  }
}

/** Stops a disk from {@link mountDisk} as a power cut does: what was not flushed is lost, and all further calls fail. */
export function cutDisk(path: string): void {
  requireOwnDisk(path);
  // The request is EXT4_IOC_SHUTDOWN, and its flag leaves the journal unwritten too.
  const script = 'open(my $disk, "<", shift) or die $!; ioctl($disk, 0x8004587d, my $flag = pack("I", 2)) or die $!';
  execFileSync('perl', ['-e', script, path]);
}

/**
 * Mounts an image in place of a disk, and consumes it.
 * @param image - default: what {@link cutDisk} has left. It is a copy, because another namespace may hold the old mount
 */
export function replaceDisk(path: string, image: string = copyImage(path)): void {
  if (existsSync(`${path}.img`)) removeDisk(path);
  renameSync(image, `${path}.img`);
  execFileSync('mount', ['-o', 'loop,X-mount.mkdir', `${path}.img`, path]);
}

export function removeDisk(path: string): void {
  requireOwnDisk(path);
  execFileSync('umount', ['--lazy', path]);
  rmSync(`${path}.img`);
}

function copyImage(path: string): string {
  const copy = `${path}.${randomUUID()}.img`;
  execFileSync('cp', ['--sparse=always', `${path}.img`, copy]);
  return copy;
}

/** On a plain directory, these calls would hit the disk of the machine. */
function requireOwnDisk(path: string): void {
  const device = spawnSync('findmnt', ['-nro', 'MAJ:MIN', '--mountpoint', path], { encoding: 'utf8' }).stdout.trim();
  const backing = `/sys/dev/block/${device}/loop/backing_file`;
  if (!existsSync(backing) || readFileSync(backing, 'utf8') !== `${path}.img\n`)
    throw new Error(`${path} is not a mounted image of this test`);
}
