import type { ImportRequest, ImportResult } from '@steppe/api';
import { defaultAgentConfig } from '@steppe/config';
import { MAX_IMPORT_BYTES } from '@steppe/domain/internal';
import { loadImportDryRun, type RegionImportsOptions } from '@steppe/region/internal';
import { goQuote, msToNanoseconds, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { jsonField } from '../shared/json-field.js';
import { formatted, type OUTPUT_FLAGS } from '../shared/output-formats.js';
import { checkReport, jobCheck, type JobCheck } from './check-jobs.js';
import { copyObjects } from './copy-objects.js';
import { refusal } from './destination.js';
import { section, skippedLines, tokenAdvice } from './import-report.js';
import type { NomadReader } from './nomad-reader.js';
import type { CsiFile } from './volume-files.js';
import { currentVersionOf } from './source-jobs.js';

const { acl, server } = defaultAgentConfig();

/** Runs the import into memory, and prints the report. @returns whether everything is copied, and all jobs run */
export async function checkRegion(
  nomad: NomadReader,
  files: readonly CsiFile[],
  flags: FlagValues<typeof OUTPUT_FLAGS>,
  io: CliIo,
): Promise<boolean> {
  const access = await nomad.access();
  const dryRun = await loadImportDryRun();
  let region = 'global';
  const write = async (kind: ImportRequest['Kind'], object: unknown): Promise<ImportResult> => {
    // Without their namespaces and node pools, valid jobs would be refused.
    if (access === 'limited') return { Key: '', Outcome: 'unchanged', Reason: '', Omissions: [] };
    const bytes = Buffer.byteLength(JSON.stringify({ Kind: kind, Overwrite: false, Objects: [object] }));
    if (bytes > MAX_IMPORT_BYTES) return refusal(`its ${bytes} bytes exceed the limit of ${MAX_IMPORT_BYTES}`);
    const job = currentVersionOf(object);
    const named = jsonField(job, 'Region');
    if (typeof named === 'string' && named !== 'global') region = named;
    const {
      key,
      outcome,
      reason = '',
      omissions = [],
    } = await dryRun.import(kind, object, assumedOptions(region, job));
    return { Key: key, Outcome: outcome, Reason: reason, Omissions: [...omissions] };
  };
  const checks: JobCheck[] = [];
  await dryRun.start();
  const { reports, missing, heldVolumes } = await copyObjects({
    nomad,
    access,
    files,
    io,
    destination: {
      write: (kind, objects) => Promise.all(objects.map((object) => write(kind, object))),
      readImportedKeys: async () => [],
    },
    onResult({ job, object }, { Reason }) {
      // A launched job is a copy of its parent.
      if (job?.ParentID === '') checks.push(jobCheck(job, currentVersionOf(object), Reason));
    },
  }).finally(() => void dryRun.stop());
  const needs = [
    ...(access === 'management' ? ['ACLs'] : []),
    ...(region === 'global' ? [] : [`the region name ${goQuote(region)}`]),
  ];
  const summary =
    access === 'limited'
      ? `\nOnly the jobs that the token can list were checked. ${tokenAdvice(nomad.address)}\n`
      : section('Steppe’s servers need:', needs) +
        section('The import will hold these CSI volumes:', heldVolumes) +
        section('The import will skip:', skippedLines(reports)) +
        (section('The import will not copy:', missing) || '\nThe import will copy everything.\n');
  const data = formatted(flags, checks);
  io.writeOut(data ?? checkReport(checks) + summary);
  if (data !== undefined) io.writeError(summary);
  return access !== 'limited' && missing.length === 0 && checks.every(({ Runs }) => Runs);
}

/** The default settings of a server, and those that the report names as needed. */
const assumedOptions = (region: string, job: unknown): RegionImportsOptions => ({
  aclEnabled: true,
  authoritativeRegion: undefined,
  resources: [],
  limits: {
    minTtlNs: msToNanoseconds(acl.tokenMinExpirationTtlMs),
    maxTtlNs: msToNanoseconds(acl.tokenMaxExpirationTtlMs),
  },
  jobs: {
    region,
    hasVault: true,
    defaultPriority: server.jobDefaultPriority,
    maxPriority: Math.max(server.jobMaxPriority, Number(jsonField(job, 'Priority') ?? 0)),
    maxCount: server.jobMaxCount,
    maxSourceBytes: server.jobMaxSourceSizeBytes,
    trackedVersions: server.jobTrackedVersions,
  },
});
