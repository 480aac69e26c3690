import type { ImportResult } from '../import/import-result.js';
import { RegionImports, type ImportKind, type RegionImportsOptions } from '../import/region-imports.js';
import { SERVER_AUTHOR } from '../jobs/store-job.js';
import { Launches, SETTINGS } from './launches.js';

/** A region with ACLs into which tests import objects. */
export class ImportingRegion extends Launches {
  readonly imports: RegionImports;

  constructor(options: Partial<RegionImportsOptions> = {}) {
    super();
    const limits = { minTtlNs: 60_000_000_000n, maxTtlNs: 86_400_000_000_000n };
    const defaults = { jobs: SETTINGS, aclEnabled: true, limits, resources: [], authoritativeRegion: undefined };
    this.imports = new RegionImports({ ...defaults, ...options }, this);
  }

  override async start(): Promise<void> {
    await super.start();
    await this.keys.start();
  }

  override async stop(): Promise<void> {
    await this.keys.stop();
    await super.stop();
  }

  import(kind: ImportKind, json: unknown, overwrite = false): Promise<ImportResult> {
    return this.imports.import(kind, json, { overwrite, author: SERVER_AUTHOR });
  }
}
