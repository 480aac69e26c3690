import { formatColumns } from '../format/columns.js';
import { inOneLine } from './import-report.js';
import { jobSupport } from './job-support.js';
import type { JobStub } from './source-kinds.js';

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
  readonly Changed: readonly string[];
  readonly Needs: readonly string[];
}

/**
 * @param json - the current version; `undefined` if it could not be read
 * @param refusal - why the import refuses the job; empty if it does not
 */
export function jobCheck({ Namespace, ID, Type, Status }: JobStub, json: unknown, refusal: string): JobCheck {
  const support = json === undefined ? undefined : jobSupport(json);
  const { failures = [], ignored: Ignored = [], changed: Changed = [], needs: Needs = [] } = support ?? {};
  const Failures = failures.length === 0 && refusal !== '' ? [`it cannot be imported: ${refusal}`] : failures;
  return { Namespace, ID, Type, Status, Runs: Failures.length === 0, Failures, Ignored, Changed, Needs };
}

/** A table of all jobs, the findings of each, and the totals. */
export function checkReport(checks: readonly JobCheck[]): string {
  if (checks.length === 0) return 'Nomad has no jobs that the token can read.\n';
  const rows = checks.map((check) => [check.Namespace, check.ID, check.Type, check.Status, verdictOf(check)]);
  const details = checks.flatMap(({ Namespace, ID, Failures, Ignored, Changed, Needs }) => {
    const lines = Object.entries({
      'fails:  ': Failures,
      'ignored:': Ignored,
      'changed:': Changed,
      'needs:  ': Needs,
    }).flatMap(([label, texts]) => texts.map((text) => `  ${label} ${inOneLine(text)}\n`));
    return lines.length === 0 ? [] : [`\n${inOneLine(`${Namespace}/${ID}`)}\n`, ...lines];
  });
  const running = checks.filter(({ Runs }) => Runs).length;
  const table = formatColumns([['Namespace', 'ID', 'Type', 'Status', 'On Steppe'], ...rows]);
  return `${table}\n${details.join('')}\nJobs that run on Steppe: ${running} of ${checks.length}\n`;
}

const verdictOf = ({ Runs, Ignored }: JobCheck): string =>
  Runs ? (Ignored.length === 0 ? 'runs' : 'runs, with ignored settings') : 'does not run';
