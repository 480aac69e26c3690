import type { GroupedFinding, Report } from '@steppe/operations/diagnosis/internal';
import { groupBy, oneLine } from '@steppe/values/internal';

/** These limits keep the text readable. The JSON output is complete. */
const MAX_SUBJECTS = 5;
const MAX_OF_A_KIND = 10;

const omissionLines = (count: number, what: string): readonly string[] =>
  count > MAX_OF_A_KIND ? [`${count - MAX_OF_A_KIND} more ${what} are in the output of -json.`] : [];

const findingLines = ({ id, severity, subjects, cause, remedy }: GroupedFinding): readonly string[] => [
  `[${severity}] ${id}: ${subjectText(subjects)}`,
  `  Cause:  ${cause}`,
  `  Remedy: ${remedy}`,
];

function subjectText(subjects: readonly string[]): string {
  const named = subjects.slice(0, MAX_SUBJECTS).join(', ');
  return subjects.length > MAX_SUBJECTS ? `${named} and ${subjects.length - MAX_SUBJECTS} more` : named;
}

export function reportJson({ status, findings, gaps, passed, skipped, notes }: Report): string {
  const report = {
    Status: status,
    Findings: findings.map(({ id, kind, severity, subjects, cause, remedy }) => ({
      ID: id,
      Kind: kind,
      Severity: severity,
      Subject: subjectText(subjects),
      Subjects: subjects,
      Cause: cause,
      Remedy: remedy,
    })),
    NotChecked: gaps.map(({ id, subjects, reason }) => ({ ID: id, Subjects: subjects, Reason: reason })),
    Passed: passed,
    Skipped: skipped,
    Notes: notes,
  };
  return `${JSON.stringify(report, undefined, 2)}\n`;
}

/** The text begins with a summary, because monitoring systems show only its first line. */
export function reportText(report: Report): string {
  const { findings, skipped, notes } = report;
  const paragraphs = [
    [summaryOf(report)],
    ...[...groupBy(findings, ({ id, severity }) => `${id} ${severity}`).values()].flatMap((group) => [
      ...group.slice(0, MAX_OF_A_KIND).map(findingLines),
      omissionLines(group.length, `findings of ${group[0].id}`),
    ]),
    gapLines(report),
    [...(skipped.length > 0 ? [`Skipped: ${skipped.join(', ')}`] : []), ...notes],
  ].filter((lines) => lines.length > 0);
  return `${paragraphs.map((lines) => lines.map(oneLine).join('\n')).join('\n\n')}\n`;
}

function gapLines({ gaps }: Report): readonly string[] {
  if (gaps.length === 0) return [];
  const byCause = [...groupBy(gaps, ({ reason, subjects }) => [reason, ...subjects].join('\n')).values()];
  const lines = byCause.slice(0, MAX_OF_A_KIND).flatMap((group) => {
    const [{ reason, subjects }] = group;
    return [
      `  ${group.map(({ id }) => id).join(', ')}`,
      `    ${subjects.length > 0 ? `For ${subjectText(subjects)}: ` : ''}${reason}`,
    ];
  });
  return ['Not checked:', ...lines, ...omissionLines(byCause.length, 'reasons')];
}

function summaryOf({ status, findings, gaps, passed }: Report): string {
  const count = (wanted: string): number => findings.filter(({ severity }) => severity === wanted).length;
  const incomplete = new Set(gaps.map(({ id }) => id)).size;
  const counts = `${count('critical')} critical, ${count('warning')} warning, ${count('info')} info`;
  return `${status.toUpperCase()}: ${counts}; checks: ${passed.length} passed, ${incomplete} incomplete`;
}
