import type { JobKey } from '@steppe/domain';
import { formatColumns } from '../format/columns.js';
import { inOneLine } from './import-report.js';
import { jobSupport, type JobSupport } from './job-support.js';
import { UnreadableObject, type NomadReader } from './nomad-reader.js';
import { readAhead } from './read-ahead.js';
import { listJobs, readJob } from './source-jobs.js';

/** One job in the output of `-check -json`. */
export interface JobCheck {
  readonly Namespace: string;
  readonly ID: string;
  readonly Type: string;
  /** On Nomad. */
  readonly Status: string;
  readonly Runs: boolean;
  readonly Failures: readonly string[];
  readonly Ignored: readonly string[];
  readonly Needs: readonly string[];
}

/** Checks every job that the token can read. A launched job is a copy of its parent, and is left out. */
export async function checkJobs(nomad: NomadReader): Promise<readonly JobCheck[]> {
  const checks: JobCheck[] = [];
  const found = readAhead(listJobs(nomad), async ({ Namespace, ID, Type, Status, ParentID }) => {
    const support = ParentID === '' ? await checkSupport(nomad, { namespace: Namespace, id: ID }) : undefined;
    if (support === undefined) return [];
    const { failures: Failures, ignored: Ignored, needs: Needs } = support;
    return [{ Namespace, ID, Type, Status, Runs: Failures.length === 0, Failures, Ignored, Needs }];
  });
  for await (const check of found) checks.push(...check);
  return checks;
}

async function checkSupport(nomad: NomadReader, key: JobKey): Promise<JobSupport | undefined> {
  try {
    const job = await readJob(nomad, key);
    return job && jobSupport(job);
  } catch (error) {
    if (!(error instanceof UnreadableObject)) throw error;
    return { failures: [`it cannot be checked or imported: ${error.message}`], ignored: [], needs: [] };
  }
}

/** A table of all jobs, the findings of each, and the totals. */
export function checkReport(checks: readonly JobCheck[]): string {
  if (checks.length === 0) return 'Nomad has no jobs that the token can read.\n';
  const rows = checks.map((check) => [check.Namespace, check.ID, check.Type, check.Status, verdictOf(check)]);
  const details = checks.flatMap(({ Namespace, ID, Failures, Ignored, Needs }) => {
    const lines = Object.entries({ 'fails:  ': Failures, 'ignored:': Ignored, 'needs:  ': Needs }).flatMap(
      ([label, texts]) => texts.map((text) => `  ${label} ${inOneLine(text)}\n`),
    );
    return lines.length === 0 ? [] : [`\n${inOneLine(`${Namespace}/${ID}`)}\n`, ...lines];
  });
  const running = checks.filter(({ Runs }) => Runs).length;
  const table = formatColumns([['Namespace', 'ID', 'Type', 'Status', 'On Steppe'], ...rows]);
  return `${table}\n${details.join('')}\nJobs that run on Steppe: ${running} of ${checks.length}\n`;
}

const verdictOf = ({ Runs, Ignored }: JobCheck): string =>
  Runs ? (Ignored.length === 0 ? 'runs' : 'runs, with ignored settings') : 'does not run';
