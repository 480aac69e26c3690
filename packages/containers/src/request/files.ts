import type { TaskMount, AllocContext } from '@steppe/client';
import { namesBelow, recordMountedFile } from '@steppe/client/internal';
import { MAX_TASK_MOUNTS } from '@steppe/domain/internal';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { startRefused } from '../errors.js';
import type { MountSettings, TaskSettings } from '../settings/task-settings.js';
import type { MountSource, MountSources } from './mount-sources.js';

/** Where a task's directories are, and what it may mount from the node. */
export interface FileContext {
  readonly taskFolder: string;
  readonly folders: AllocContext['folders'];
  readonly volumes: { readonly enabled: boolean; readonly selinuxLabel: string };
  readonly sources: Pick<MountSources, 'resolve' | 'canMountShared'>;
  /** A mount that contains one of these paths follows the node's mounts, unless it has a propagation of its own. */
  readonly followed: readonly string[];
}

/** @throws DRIVER_START_REFUSED */
export function requireFewMounts(count: number): void {
  if (count > MAX_TASK_MOUNTS)
    throw startRefused(`a task may have ${MAX_TASK_MOUNTS} volumes and mounts, got ${count}`);
}

/**
 * Podman joins the fields of a mount with commas, so a job could add another `source=` to them.
 * @throws DRIVER_START_REFUSED for such a character in the parts that the job has chosen
 */
export function withoutSeparators(list: readonly object[], { folders }: FileContext): readonly object[] {
  const chosen = (value: unknown): readonly string[] =>
    typeof value === 'object' && value !== null ? Object.values(value).flatMap(chosen) : [String(value)];
  for (const { Source = '', Target, BindOptions } of list as readonly Readonly<Record<string, unknown>>[]) {
    const source = namesBelow(dirname(folders.allocation), String(Source));
    const text = chosen([source, Target, BindOptions]).find((each) => /[,"\r\n]/.test(each));
    if (text !== undefined)
      throw startRefused(`a mount cannot contain commas, quotes or newlines: ${JSON.stringify(text)}`);
  }
  return list;
}

/** A bind mount in the long form. */
export const bindMount = (source: string, target: string, { readOnly }: { readonly readOnly: boolean }) => ({
  Type: 'bind',
  Source: source,
  Target: target,
  ReadOnly: readOnly,
  BindOptions: { Propagation: 'private' },
});

/** The task's own directories and its `volumes`. @throws DRIVER_START_REFUSED */
export function binds(
  { volumes, volumeDriver }: Pick<TaskSettings, 'volumes' | 'volumeDriver'>,
  context: FileContext,
): readonly string[] {
  const { folders, sources, volumes: allowed } = context;
  if (volumeDriver !== '' && !allowed.enabled) {
    throw startRefused(`volumes are not enabled; cannot use volume driver ${JSON.stringify(volumeDriver)}`);
  }
  const ownPath = (path: string): string => sources.resolve({ path, shown: path, isWritable: true, create: true });
  const own = [
    `${ownPath(folders.shared)}:/alloc`,
    `${ownPath(folders.local)}:/local`,
    `${ownPath(folders.secrets)}:/secrets`,
    // Otherwise, tasks could change their log files.
    ...(sources.canMountShared ? [`${ownPath(join(folders.shared, 'logs'))}:/alloc/logs:ro`] : []),
  ];
  const asked = volumes.map((volume) => {
    const [source = '', target, mode] = volume.split(':');
    if (target === undefined) {
      throw startRefused(`invalid docker volume ${JSON.stringify(volume)}: not <src>:<destination> format`);
    }
    const isWritable = mode?.split(',').includes('ro') !== true;
    const path =
      volumeDriver === '' ? hostPath({ path: source, shown: volume, isWritable, create: true }, context) : source;
    const options = mode?.split(',') ?? [];
    const follows = mustFollow(path, context) && !options.some((option) => /^r?(?:private|shared|slave)$/.test(option));
    const all = follows ? [...options, 'rslave'] : options;
    return [path, target, ...(all.length === 0 ? [] : [all.join()])].join(':');
  });
  return [...own, ...asked].map((bind) => withLabel(bind, allowed.selinuxLabel));
}

/** The task's `mount` blocks. @throws DRIVER_START_REFUSED */
export const mounts = (blocks: readonly MountSettings[], context: FileContext): readonly object[] =>
  blocks.map((block) => {
    const { type, source, target, readonly: isReadOnly } = block;
    const common = { Type: type, Target: target, ReadOnly: isReadOnly };
    switch (type) {
      case 'bind': {
        const shown = resolve(context.taskFolder, source);
        const path = hostPath({ path: source, shown, isWritable: !isReadOnly }, context);
        const propagation = block.propagation || (mustFollow(path, context) ? 'rslave' : '');
        const options = propagation === '' ? {} : { BindOptions: { Propagation: propagation } };
        return { ...common, Source: path, ...options };
      }
      case 'tmpfs': {
        if (source !== '') throw startRefused('invalid source, must be "" for tmpfs');
        return { ...common, TmpfsOptions: { SizeBytes: block.tmpfs.size, Mode: block.tmpfs.mode } };
      }
      case 'volume': {
        if (!context.volumes.enabled) {
          throw startRefused(`volumes are not enabled; cannot mount volume: ${JSON.stringify(source)}`);
        }
        const { noCopy, labels, driver } = block.volume;
        const named = driver.name === '' ? {} : { DriverConfig: { Name: driver.name, Options: driver.options } };
        return { ...common, Source: source, VolumeOptions: { NoCopy: noCopy, Labels: labels, ...named } };
      }
      default:
        throw startRefused(`invalid mount type, must be "bind", "volume", "tmpfs": ${JSON.stringify(type)}`);
    }
  });

const PROPAGATION = { private: 'rprivate', 'host-to-task': 'rslave', bidirectional: 'rshared' } as const;

interface GroupVolumes {
  readonly binds: readonly string[];
  readonly mounts: readonly object[];
  readonly devices: TaskSettings['devices'];
}

/** Sorts the volumes of the group by the form that can express them. @throws DRIVER_START_REFUSED */
export function groupVolumes(
  volumes: readonly TaskMount[],
  { canLabel, isPrivileged }: { readonly canLabel: boolean; readonly isPrivileged: boolean },
): GroupVolumes {
  const sorted = { binds: [] as string[], mounts: [] as object[], devices: [] as GroupVolumes['devices'][number][] };
  for (const volume of volumes) {
    const { source, target, readOnly, propagation } = volume;
    const label = canLabel ? volume.selinuxLabel : undefined;
    // Podman ignores the devices of a privileged container, which may open a mounted one anyway.
    if (volume.isDevice === true && !isPrivileged) {
      sorted.devices.push({ hostPath: source, containerPath: target, permissions: readOnly ? 'r' : 'rw' });
    } else if (label !== undefined || volume.isRecursive === true) sorted.binds.push(shortBind(volume, label));
    else
      sorted.mounts.push({
        ...bindMount(source, target, volume),
        BindOptions: { Propagation: PROPAGATION[propagation] },
      });
  }
  return sorted;
}

/** Only this form takes an SELinux label, and makes Podman bind recursively. */
function shortBind({ source, target, readOnly, propagation }: TaskMount, label: string | undefined): string {
  const path = [source, target].find((each) => /[:,"\r\n]/.test(each));
  if (path !== undefined) {
    const subject = label === undefined ? 'a recursive mount' : 'a mount with selinux_label';
    throw startRefused(`${subject} cannot contain colons, commas, quotes or newlines: ${JSON.stringify(path)}`);
  }
  return withLabel(`${source}:${target}:${readOnly ? 'ro' : 'rw'},${PROPAGATION[propagation]}`, label ?? '');
}

/** Device files of the node. @throws DRIVER_START_REFUSED */
export const devices = (blocks: TaskSettings['devices']): readonly object[] =>
  blocks.map(({ hostPath: path, containerPath, permissions }) => {
    if (path === '') throw startRefused('host path must be set in configuration for devices');
    if (!/^[rwm]*$/.test(permissions)) {
      throw startRefused(`invalid cgroup permission string: ${JSON.stringify(permissions)}`);
    }
    return {
      PathOnHost: path,
      PathInContainer: containerPath || path,
      CgroupPermissions: permissions || 'rwm',
    };
  });

const mustFollow = (source: string, { followed }: FileContext): boolean =>
  isAbsolute(source) && followed.some((path) => namesBelow(source, path) !== undefined);

/** Resolves a path relative to the task's directory. */
function hostPath(source: MountSource, { taskFolder, sources, volumes }: FileContext): string {
  const path = resolve(taskFolder, source.path);
  recordMountedFile(taskFolder, path);
  return volumes.enabled ? path : sources.resolve({ ...source, path });
}

/** Adds an SELinux label to the mode of a bind. */
function withLabel(bind: string, label: string): string {
  if (label === '') return bind;
  return `${bind}${bind.split(':').length > 2 ? ',' : ':'}${label}`;
}
