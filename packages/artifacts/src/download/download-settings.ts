import { artifactSettings, type AgentConfig } from '@steppe/config';
import type { DownloadLimits } from './download-request.js';

/** Settings of a node for its downloads. */
export interface DownloadSettings {
  readonly limits: DownloadLimits;
  /** Whether repositories may have symbolic links that lead out of them. */
  readonly allowsOutsideLinks: boolean;
  /** Whether downloads may write to the whole node. */
  readonly disableIsolation: boolean;
  /** Other directories and files that downloads may write to. */
  readonly writable: readonly string[];
  /** Directories and files that downloads may read even if they are among the agent's own. */
  readonly readable?: readonly string[];
  /** The value of `client.artifact.credential_hosts`; default: none. */
  readonly credentialHosts?: readonly string[] | undefined;
  /** Names of the agent's variables that downloads see. */
  readonly variables: readonly string[];
}

/** Returns the settings of the block `client { artifact }`. */
export function downloadSettings({ client }: Pick<AgentConfig, 'client'>): DownloadSettings {
  const artifact = artifactSettings(client.artifact);
  return {
    limits: {
      httpReadTimeoutMs: artifact.httpReadTimeoutMs,
      httpMaxBytes: artifact.httpMaxSizeBytes,
      gitTimeoutMs: artifact.gitTimeoutMs,
      s3TimeoutMs: artifact.s3TimeoutMs,
      unpackedFiles: artifact.decompressionFileCountLimit,
      unpackedUploadFiles: artifact.uploadFileCountLimit,
      unpackedBytes: artifact.decompressionSizeLimitBytes,
    },
    allowsOutsideLinks: artifact.disableArtifactInspection,
    disableIsolation: artifact.disableFilesystemIsolation,
    writable: pathsWith('w', artifact.filesystemIsolationExtraPaths),
    readable: pathsWith('r', artifact.filesystemIsolationExtraPaths),
    credentialHosts: artifact.credentialHosts,
    variables: artifact.setEnvironmentVariables.split(',').map((name) => name.trim()),
  };
}

const pathsWith = (permission: string, entries: readonly string[]): readonly string[] =>
  entries.flatMap((text) => {
    const [, permissions = '', path = ''] = /^[fd]:([rwxc]+):(.+)$/.exec(text) ?? [];
    return permissions.includes(permission) ? [path] : [];
  });
