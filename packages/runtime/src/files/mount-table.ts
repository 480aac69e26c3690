/** A mounted file system. */
export interface Mount {
  readonly device: string;
  readonly mountpoint: string;
  /** Such as `ext4`. */
  readonly type: string;
}

/** @param table - in the format of `/proc/self/mounts` */
export function parseMounts(table: string): readonly Mount[] {
  return table.split('\n').flatMap((line) => {
    const [device, mountpoint, type] = line.split(' ').map(unescapeMount);
    return device === undefined || mountpoint === undefined || type === undefined ? [] : [{ device, mountpoint, type }];
  });
}

export interface MountInfo extends Pick<Mount, 'mountpoint' | 'type'> {
  /** All mounts of a file system have the same device ID. */
  readonly deviceId: string;
  /** The path in the file system that appears at the mountpoint. */
  readonly root: string;
  /** The flags of the mount, such as `ro,nosuid`. They differ from the options of its file system. */
  readonly flags: string;
  /** Whether it receives mounts from a master, to which it sends none. */
  readonly isSlave: boolean;
  /** Whether mounts below it appear at its peers. */
  readonly isShared: boolean;
}

/** @param table - in the format of `/proc/self/mountinfo` */
export const parseMountInfo = (table: string): readonly MountInfo[] =>
  table.split('\n').flatMap((line) => {
    const [fields = [], [type = ''] = []] = line.split(' - ', 2).map((part) => part.split(' '));
    const [, , deviceId = '', root = '', mountpoint, flags = '', ...tags] = fields.map(unescapeMount);
    const has = (tag: string): boolean => tags.some((each) => each.startsWith(`${tag}:`));
    if (mountpoint === undefined) return [];
    return [{ mountpoint, type, deviceId, root, flags, isSlave: has('master'), isShared: has('shared') }];
  });

/** Finds the mount that contains a directory: the innermost one, and the latest of several at the same mountpoint. */
export function mountOf<T extends Pick<Mount, 'mountpoint'>>(directory: string, mounts: readonly T[]): T | undefined {
  let found: T | undefined;
  for (const mount of mounts) {
    const { mountpoint } = mount;
    const inside =
      directory === mountpoint || directory.startsWith(mountpoint.endsWith('/') ? mountpoint : `${mountpoint}/`);
    if (inside && mountpoint.length >= (found?.mountpoint.length ?? 0)) found = mount;
  }
  return found;
}

/** The mount table escapes spaces, tabs, newlines and backslashes as octal numbers. */
const unescapeMount = (text: string): string =>
  text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

/** For a field of an fstab file. */
export const escapeMount = (text: string): string =>
  text.replace(/[ \t-\r\\"']/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, '0')}`);
