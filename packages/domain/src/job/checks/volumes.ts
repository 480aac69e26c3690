import { goQuote } from '@steppe/values';
import type { CsiPlugin, VolumeMount, VolumeRequest } from '../volumes.js';
import type { TaskGroup } from '../task-group.js';
import { partProblems, problemText } from './problem-text.js';
import { CHOICES } from '../choices.js';

const isSystem = (type: string): boolean => type === 'system' || type === 'sysbatch';

/** Problems with the volumes that a group requests. */
export const volumeProblems = (group: TaskGroup, type: string): readonly string[] =>
  Object.entries(group.volumes).flatMap(([name, volume]) =>
    partProblems(`Task group volume validation for ${name} failed: `, [
      ...requestProblems(volume, group, type),
      ...(volume.type === 'csi' ? csiProblems(volume, group.count ?? 1) : hostProblems(volume)),
    ]),
  );

function requestProblems(volume: VolumeRequest, { update }: TaskGroup, type: string): readonly string[] {
  const { source, perAlloc, sticky } = volume;
  const problems: string[] = [];
  if (source === '') problems.push('volume has an empty source');
  if (perAlloc && isSystem(type)) problems.push('volume cannot be per_alloc for system or sysbatch jobs');
  if (perAlloc && (update?.canary ?? 0) > 0) problems.push('volume cannot be per_alloc when canaries are in use');
  if (perAlloc && sticky) problems.push('volume cannot be per_alloc and sticky at the same time');
  return problems;
}

function hostProblems({ accessMode, mountOptions, readOnly }: VolumeRequest): readonly string[] {
  const problems: string[] = [];
  if (mountOptions !== undefined) problems.push('host volumes cannot have mount options');
  if (accessMode !== '' && !accessMode.startsWith('single-node-')) {
    problems.push(`host volumes cannot be mounted with ${accessMode} access mode`);
  }
  if (accessMode === 'single-node-reader-only' && !readOnly) problems.push(`${accessMode} volumes must be read-only`);
  return problems;
}

function csiProblems(volume: VolumeRequest, count: number): readonly string[] {
  const { accessMode, attachmentMode, mountOptions, perAlloc, readOnly } = volume;
  const problems: string[] = [];
  if (attachmentMode === '') problems.push('CSI volumes must have an attachment mode');
  if (attachmentMode === 'block-device' && mountOptions !== undefined) {
    problems.push('block devices cannot have mount options');
  }
  if (accessMode === '') problems.push('CSI volumes must have an access mode');
  if (accessMode.endsWith('-reader-only') && !readOnly) problems.push(`${accessMode} volumes must be read-only`);
  const allowed = readOnly && accessMode === 'multi-node-single-writer' ? undefined : ALLOWED_USERS.get(accessMode);
  if (allowed !== undefined && count > 1 && !perAlloc) {
    problems.push(`volume with ${accessMode} access mode allows only one ${allowed}`);
  }
  return problems;
}

/** Access modes that permit a single claim, with the kind of that claim. */
const ALLOWED_USERS: ReadonlyMap<string, string> = new Map([
  ['single-node-reader-only', 'reader'],
  ['single-node-writer', 'reader or writer'],
  ['multi-node-single-writer', 'writer'],
]);

const PROPAGATION_MODES: ReadonlySet<string> = new Set(['', ...CHOICES.propagation]);
const SELINUX_LABELS: ReadonlySet<string> = new Set(['', 'z', 'Z']);

/** Problems with how a task mounts the volumes of its group. */
export const mountProblems = (mounts: readonly VolumeMount[], { volumes }: TaskGroup): readonly string[] =>
  mounts.flatMap(({ volume, propagationMode, selinuxLabel }, index) => {
    const problems: string[] = [];
    if (!PROPAGATION_MODES.has(propagationMode)) {
      problems.push(`volume mount has an invalid propagation mode: ${goQuote(propagationMode)}`);
    }
    if (!SELINUX_LABELS.has(selinuxLabel)) {
      problems.push(`volume mount has an invalid SELinux label: ${goQuote(selinuxLabel)}`);
    }
    return [
      ...(problems.length === 0 ? [] : [`Volume Mount (${index}) is invalid: "${problemText(problems)}"`]),
      ...(Object.hasOwn(volumes, volume) ? [] : [`Volume Mount (${index}) references undefined volume ${volume}`]),
    ];
  });

const CSI_PLUGIN_TYPES: ReadonlySet<string> = new Set(CHOICES.csiPluginType);

/** Problems with a task's CSI plugin. */
export function csiPluginProblems({ id, type }: CsiPlugin): readonly string[] {
  const problems: string[] = [];
  if (id === '') problems.push('CSIPluginConfig must have a non-empty PluginID');
  if (!CSI_PLUGIN_TYPES.has(type)) {
    problems.push(
      `CSIPluginConfig PluginType must be one of 'node', 'controller', or 'monolith', got: ${goQuote(type)}`,
    );
  }
  return problems;
}
