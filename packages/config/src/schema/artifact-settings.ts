import { bool, duration, int, noEffect, size, string, strings, type ConfigOf, type FreeForm } from './field.js';
import { formSettings } from './form-settings.js';

/** What `client { artifact { … } }` may contain. */
export const ARTIFACT_SETTINGS = {
  http_read_timeout: duration('30m'),
  http_max_size: size('100GB'),
  gcs_timeout: noEffect(duration('30m')),
  git_timeout: duration('30m'),
  hg_timeout: noEffect(duration('30m')),
  s3_timeout: duration('30m'),
  /** 0 means unlimited. */
  decompression_file_count_limit: int(4_096, { zeroCounts: true }),
  decompression_size_limit: size('100GB'),
  disable_filesystem_isolation: bool(),
  disable_artifact_inspection: bool(),
  /** Each one is `<f or d>:<permissions, such as rw>:<path>`. */
  filesystem_isolation_extra_paths: strings('replace'),
  /** Separated by commas. */
  set_environment_variables: string(),
  /** Steppe only: the hosts that get those credentials of the agent that name no host themselves. */
  credential_hosts: strings('replace', { emptyCounts: true }),
  /** Steppe only: replaces `decompression_file_count_limit` for uploads, which often hold `node_modules`. */
  upload_file_count_limit: int(500_000, { zeroCounts: true }),
};

export type ArtifactSettings = Omit<ConfigOf<typeof ARTIFACT_SETTINGS>, 'credentialHosts' | 'uploadFileCountLimit'> & {
  readonly uploadFileCountLimit?: number;
  readonly credentialHosts?: readonly string[];
};

/**
 * Returns the settings for downloads with all defaults.
 * @param form - `client.artifact` of a configuration
 * @throws CONFIG_KEY_UNKNOWN, CONFIG_VALUE_INVALID for an invalid configuration built in code
 */
export const artifactSettings = (form: FreeForm): ArtifactSettings =>
  formSettings(form, ARTIFACT_SETTINGS, 'client.artifact');
