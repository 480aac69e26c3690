import { isSameProcess, processId } from '@steppe/runtime/internal';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Records that this process uses a directory. @returns whether no other running process does */
export async function isOnlyUser(directory: string): Promise<boolean> {
  const { pid, start } = processId(process.pid);
  const own = `${pid}-${start}`;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeFile(join(directory, own), '');
  let isAlone = true;
  for (const name of await readdir(directory)) {
    const [otherPid = '', otherStart = ''] = name.split('-');
    if (name === own) continue;
    if (isSameProcess({ pid: Number(otherPid), start: otherStart })) isAlone = false;
    else await rm(join(directory, name), { force: true });
  }
  return isAlone;
}
