import { problemText, type DynamicVolume } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { sizeProblems } from './volume-limits.js';

const ACCESS_MODES: ReadonlySet<string> = new Set([
  'single-node-reader-only',
  'single-node-writer',
  'single-node-single-writer',
  'single-node-multi-writer',
]);
const ATTACHMENT_MODES: ReadonlySet<string> = new Set(['file-system', 'block-device']);

/** Why a volume cannot be created; `undefined` if it can. */
export function volumeProblem(volume: DynamicVolume): string | undefined {
  const { name, requestedCapabilities, requestedCapacityMinBytes: min, requestedCapacityMaxBytes: max } = volume;
  const problems = [
    ...(name === '' ? ['missing name'] : []),
    ...sizeProblems(volume),
    ...(max > 0 && max < min ? [`capacity_max (${max}) must be larger than capacity_min (${min})`] : []),
    ...requestedCapabilities.flatMap(({ accessMode, attachmentMode }) => [
      ...(ATTACHMENT_MODES.has(attachmentMode) ? [] : [`invalid attachment mode: ${goQuote(attachmentMode)}`]),
      ...(ACCESS_MODES.has(accessMode) ? [] : [`invalid access mode: ${goQuote(accessMode)}`]),
    ]),
  ];
  return problems.length === 0 ? undefined : `volume validation failed: ${problemText(problems)}`;
}

/** Why a volume cannot be changed to its new definition; `undefined` if it can. */
export function updateProblem(before: DynamicVolume, after: DynamicVolume): string | undefined {
  if (after.nodeId !== '' && after.nodeId !== before.nodeId) return 'node ID cannot be updated';
  if (after.nodePool !== '' && after.nodePool !== before.nodePool) return 'node pool cannot be updated';
  if (after.name !== before.name || after.namespace !== before.namespace) return 'name and namespace cannot be updated';
  return undefined;
}
