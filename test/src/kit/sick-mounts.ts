import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, truncateSync, writeFileSync } from 'node:fs';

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
