import type { TaskIdentity } from '@steppe/domain';
import type { DriverSchemas } from '@steppe/domain/internal';

/** Job settings from the agent's configuration. */
export interface JobSettings {
  /** The agent's region, which is the default for jobs. */
  readonly region: string;
  /** `server.job_default_priority`. */
  readonly defaultPriority: number;
  /** `server.job_max_priority`. */
  readonly maxPriority: number;
  /** `server.job_max_count`: maximum total count of a job's groups; 0 for no limit. */
  readonly maxCount: number;
  /** `server.job_max_source_size`, bytes. */
  readonly maxSourceBytes: number;
  /** `server.job_tracked_versions`. */
  readonly trackedVersions: number;
  /** `vault.enabled`. */
  readonly hasVault?: boolean;
  /** `vault.default_identity`, for tasks that use Vault and have no identity for it. */
  readonly vaultIdentity?: TaskIdentity | undefined;
  /** For the drivers of extensions. Default: their settings are not checked. */
  readonly driverSchemas?: DriverSchemas | undefined;
}
