import type { ImportDryRun } from './dry-run.js';
import type { JobImportsDeps } from './job-imports.js';
import type { RegionImports, RegionImportsOptions } from './region-imports.js';

/** Loads the code of imports on demand. */
export const loadRegionImports = async (options: RegionImportsOptions, deps: JobImportsDeps): Promise<RegionImports> =>
  new (await import('./region-imports.js')).RegionImports(options, deps);

export const loadImportDryRun = async (): Promise<ImportDryRun> => new (await import('./dry-run.js')).ImportDryRun();
