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
      unpackedBytes: artifact.decompressionSizeLimitBytes,
    },
    allowsOutsideLinks: artifact.disableArtifactInspection,
    disableIsolation: artifact.disableFilesystemIsolation,
    writable: artifact.filesystemIsolationExtraPaths.flatMap(writablePath),
    variables: artifact.setEnvironmentVariables.split(',').map((name) => name.trim()),
  };
}

/** Everything can be read anyway. */
function writablePath(text: string): readonly string[] {
  const [, rights = '', path = ''] = /^[fd]:([rwxc]+):(.+)$/.exec(text) ?? [];
  return rights.includes('w') ? [path] : [];
}
