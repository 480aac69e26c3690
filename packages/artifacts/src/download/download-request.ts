/** Upper limits of one download. */
export interface DownloadLimits {
  /** How long an HTTP download may take, in milliseconds. */
  readonly httpReadTimeoutMs: number;
  readonly httpMaxBytes: number;
  /** How long `git` may take, in milliseconds. */
  readonly gitTimeoutMs: number;
  /** How long a download from S3 may take, in milliseconds. */
  readonly s3TimeoutMs: number;
  /** How many files an archive may contain; 0: any number. */
  readonly unpackedFiles: number;
  /** The same for uploads; default: `unpackedFiles`. */
  readonly unpackedUploadFiles?: number | undefined;
  /** Size of all unpacked files; 0: any size. */
  readonly unpackedBytes: number;
}

/** Request that the program `artifact-download` reads from its standard input. */
export interface DownloadRequest {
  readonly source: string;
  /** For the source of an upload: its verified content, a file in the temporary directory. */
  readonly uploadFile?: string | undefined;
  /** Added to the query of the source. */
  readonly options: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, string>>;
  /** Whether the destination is the name of the file. Otherwise it is the directory for the files. */
  readonly isFile: boolean;
  /** Whether the destination got these files before. Only those that are missing or torn are then replaced. */
  readonly isRepair?: boolean | undefined;
  /** Whether TLS verification is skipped. */
  readonly insecure: boolean;
  readonly destination: Destination;
  /** An existing directory that no task can reach, preferably on the same file system as the destination. */
  readonly temporaryFolder: string;
  /** Owner of the downloaded files; default: the agent's user. */
  readonly owner?: FileOwner | undefined;
  /** Whether repositories may have symbolic links that lead out of them. */
  readonly allowsOutsideLinks: boolean;
  readonly limits: DownloadLimits;
  /** The value of `client.artifact.credential_hosts`; default: none. */
  readonly credentialHosts?: readonly string[] | undefined;
}

/** A path that must stay inside a directory, even through symlinks. */
export interface Destination {
  /** An existing directory. */
  readonly root: string;
  /** Path components below that directory. */
  readonly path: readonly string[];
}

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Reply that the program writes to its standard output. */
export interface DownloadReply {
  /** Why the download failed; missing if it succeeded. */
  readonly problem?: string;
  /** The directory with the files, below the temporary one; missing if there is nothing to move to the destination. */
  readonly staged?: readonly string[] | undefined;
}
