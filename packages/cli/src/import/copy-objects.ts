import { UnexpectedResponse } from '@steppe/api';
import { json } from 'node:stream/consumers';
import type { CliIo } from '../shared/cli-io.js';
import { jsonField } from '../shared/json-field.js';
import { copyCsiVolumes } from './copy-csi-volumes.js';
import { copyKind, type CopyOptions, type KindReport } from './copy-kind.js';
import { CsiUses } from './csi-uses.js';
import { missingLines } from './import-report.js';
import { MissingPolicies } from './missing-policies.js';
import type { NomadAccess, NomadReader } from './nomad-reader.js';
import { currentVersionOf } from './source-jobs.js';
import { SOURCE_KINDS, type SourceKind } from './source-kinds.js';
import type { CsiFile } from './volume-files.js';

interface ObjectsCopy extends Omit<CopyOptions, 'onProgress'> {
  readonly access: NomadAccess;
  readonly files: readonly CsiFile[];
  readonly io: CliIo;
  readonly onReport?: (report: KindReport) => void;
}

export interface CopyReport {
  readonly reports: readonly KindReport[];
  /** One line for each object, or part of one, that was not copied. */
  readonly missing: readonly string[];
  /** One line for each held CSI volume. */
  readonly heldVolumes: readonly string[];
}

const PROGRESS_MS = 2_000;

/** Copies the objects of all kinds, for both the import and its check. A limited token reads only jobs. */
export async function copyObjects({ access, files, io, onReport, ...options }: ObjectsCopy): Promise<CopyReport> {
  const sources = SOURCE_KINDS.filter(({ kind, needsAcls }) =>
    access === 'limited' ? kind === 'jobs' : access === 'management' || needsAcls !== true,
  );
  const reports: KindReport[] = [];
  const uses = new CsiUses();
  const policies = new MissingPolicies();
  const copy = async (source: SourceKind): Promise<KindReport> =>
    copyKind(source, {
      ...options,
      holdReason: await policies.prepareCheck(source, options),
      onProgress: progress(source.title, io),
      onResult(item, result) {
        if (item.job !== undefined) uses.addJob(item.job, currentVersionOf(item.object));
        policies.record(source.kind, item, result);
        options.onResult?.(item, result);
      },
    });
  for (const source of sources) {
    const report = await runUnlessInterrupted(io, copy(source));
    onReport?.(report);
    reports.push(report);
  }
  if (access === 'limited') return { reports, missing: missingLines(reports), heldVolumes: [] };
  const onProgress = progress('CSI volumes', io);
  const csi = await runUnlessInterrupted(io, copyCsiVolumes(files, uses, { ...options, onProgress }));
  onReport?.(csi.report);
  reports.push(csi.report);
  const unsupported = await findUnsupportedObjects(options.nomad);
  return { reports, missing: [...missingLines(reports), ...csi.unusedFiles, ...unsupported], heldVolumes: csi.held };
}

/** A pending write needs no cleanup, because the next import completes it. */
function runUnlessInterrupted<T>(io: CliIo, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stopListening = io.onInterrupt(() => reject(new Error('Interrupted.')));
    void work.then(resolve, reject).finally(stopListening);
  });
}

function progress(title: string, io: CliIo): (count: number) => void {
  let shownMs = performance.now();
  return (count) => {
    if (performance.now() - shownMs < PROGRESS_MS) return;
    shownMs = performance.now();
    io.writeError(`${title}: ${count} so far\n`);
  };
}

/** Objects that Steppe does not support. */
async function findUnsupportedObjects(nomad: NomadReader): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [noun, path] of [
    ['quota', '/v1/quotas'],
    ['Sentinel policy', '/v1/sentinel/policies'],
  ] as const) {
    // Only Nomad Enterprise has these routes.
    const found = await nomad.find(async (api, options) => {
      const response = await api.download(path, {}, options).catch((error: unknown) => {
        if (!(error instanceof UnexpectedResponse)) throw error;
      });
      return response === undefined ? [] : json(response.body);
    });
    for (const each of Array.isArray(found) ? found : []) {
      lines.push(`${noun} ${String(jsonField(each, 'Name'))}: Steppe lacks the features of Nomad Enterprise`);
    }
  }
  return lines;
}
