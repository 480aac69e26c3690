import type { JobKey, VersionTag } from '@steppe/domain';
import type { StateTransaction } from '@steppe/state';
import { regionError } from '../errors.js';
import { jobVersions, readJob } from '../scheduling/job-rows.js';
import { markVersion } from '../scheduling/version-marks.js';

/** Maximum length of a tag's description, in characters. */
const MAX_DESCRIPTION = 1_000;

export interface TagOptions {
  readonly name: string;
  readonly description: string;
  /** `undefined` for the newest. */
  readonly version: number | undefined;
}

/** Tags a version, replacing its previous tag. @throws JOB_NOT_FOUND, JOB_TAG_REFUSED, JOB_TAG_UNKNOWN */
export function putTag(tx: StateTransaction, key: JobKey, options: TagOptions, nowMs: number): VersionTag {
  const { name, description } = options;
  if (description.length > MAX_DESCRIPTION) {
    throw regionError(
      'JOB_TAG_REFUSED',
      `Tagged version description must be under ${MAX_DESCRIPTION} characters, currently ${description.length}`,
    );
  }
  const version = options.version ?? readJob(tx, key)?.version;
  if (version === undefined) throw regionError('JOB_NOT_FOUND');
  const versions = jobVersions(tx, key);
  if (!versions.some((each) => each.version === version)) {
    throw regionError('JOB_TAG_UNKNOWN', `job "${key.id}" version ${version} not found`);
  }
  if (versions.some((each) => each.versionTag?.name === name && each.version !== version)) {
    throw regionError('JOB_TAG_REFUSED', `tag "${name}" already exists on a different version of job "${key.id}"`);
  }
  const tag = { name, description, taggedTimeNs: nowMs * 1_000_000 };
  markVersion(tx, key, version, { versionTag: tag });
  return tag;
}

/** Removes a tag. @throws JOB_TAG_UNKNOWN */
export function removeTag(tx: StateTransaction, key: JobKey, name: string): void {
  const tagged = jobVersions(tx, key).find(({ versionTag }) => versionTag?.name === name);
  if (tagged === undefined) throw regionError('JOB_TAG_UNKNOWN', `tag "${name}" not found on job "${key.id}"`);
  markVersion(tx, key, tagged.version, { versionTag: undefined });
}
