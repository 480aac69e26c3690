import type { TaskGroup } from './task-group.js';

export const UPLOAD_PREFIX = 'upload::';
export const UPLOAD_DIGEST = /^sha256:[0-9a-f]{64}$/;
const UPLOAD_SOURCE = /^upload::(sha256:[0-9a-f]{64})\/[^/?#]/;

/** The digest in an artifact source of the form `upload::sha256:<hex>/<file name>`. */
export const uploadDigestOf = (source: string): string | undefined => UPLOAD_SOURCE.exec(source)?.[1];

/** Whether an artifact source is a path on the machine of the job's author. */
export const isLocalSource = (source: string): boolean => /^\.\.?(?:\/|$)/.test(source);

/** The digests of the uploads that task groups name, each once. */
export function uploadDigestsOf(groups: readonly TaskGroup[]): readonly string[] {
  const artifacts = groups.flatMap(({ tasks }) => tasks.flatMap((task) => task.artifacts));
  return [...new Set(artifacts.flatMap(({ source }) => uploadDigestOf(source) ?? []))];
}
