import { groupBy } from '@steppe/values/internal';
import { CHECKS } from './checks/all-checks.js';
import { backupNotes } from './checks/backup-check.js';
import type { Facts, Finding, Gap, Outcome, Severity } from './checks/check.js';
import { NODE_SAMPLE } from './facts/region-facts.js';
import { NO_TOKEN } from './facts/region-reader.js';

/** The exit codes follow the convention of Nagios plugins. */
export const EXIT_CODES = { ok: 0, warning: 1, critical: 2, unknown: 3 } satisfies Readonly<Record<string, number>>;

export interface Report {
  readonly status: keyof typeof EXIT_CODES;
  /** The findings are ordered by severity, the most severe first. */
  readonly findings: readonly GroupedFinding[];
  readonly gaps: readonly GroupedGap[];
  /** `passed` and `skipped` contain the IDs of checks. */
  readonly passed: readonly string[];
  readonly skipped: readonly string[];
  /** The notes name what was left out on purpose, and the age of the last backups. */
  readonly notes: readonly string[];
}

/** Findings of one check that differ only in their subject. */
export interface GroupedFinding extends Pick<Finding, 'severity' | 'cause' | 'remedy'> {
  readonly id: string;
  readonly kind: string | undefined;
  readonly subjects: readonly string[];
}

interface GroupedGap {
  readonly id: string;
  /** The list is empty if the gap concerns the whole check. */
  readonly subjects: readonly string[];
  readonly reason: string;
}

const SEVERITIES: readonly Severity[] = ['critical', 'warning', 'info'];
/** Texts are limited because they quote nodes and jobs, which can make them arbitrarily long. */
const MAX_TEXT = 600;
const ONLY_LOCAL =
  'Without a token, only this machine, its agent and its path to the leader were checked; -token adds the region.';

export const runChecks = (
  facts: Facts,
  skipped: ReadonlySet<string>,
): readonly { readonly id: string; readonly outcomes: readonly Outcome[] }[] =>
  CHECKS.filter(({ id, applies }) => !skipped.has(id) && applies?.(facts) !== false).map((check) => ({
    id: check.id,
    outcomes: check.judge(facts),
  }));

export function judge(facts: Facts, skipped: ReadonlySet<string>): Report {
  const results = runChecks(facts, skipped);
  const findings = results
    .flatMap(({ id, outcomes }) =>
      groupFindings(
        id,
        outcomes.filter((outcome) => 'severity' in outcome),
      ),
    )
    .toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const allGaps = results.flatMap(({ id, outcomes }) =>
    groupGaps(
      id,
      outcomes.filter((outcome) => 'reason' in outcome),
    ),
  );
  const optional = allGaps.filter((gap) => CHECKS.some(({ id, isOptional }) => id === gap.id && isOptional === true));
  const required = allGaps.filter((gap) => !optional.includes(gap));
  // A client machine should have no token, so its lack must not keep a healthy one from passing.
  const gaps = required.filter(({ reason }) => facts.machine.program === 'steppe' || reason !== NO_TOKEN);
  const worst = findings[0]?.severity ?? 'info';
  const withoutFindings = gaps.length > 0 ? 'unknown' : 'ok';
  return {
    status: worst === 'info' ? withoutFindings : worst,
    findings,
    gaps,
    passed: results.filter(({ outcomes }) => outcomes.length === 0).map(({ id }) => id),
    skipped: [...skipped],
    notes: [
      ...backupNotes(facts),
      ...notesOf(facts, skipped),
      ...optional.map(({ id, reason }) => `${id} was not checked: ${reason}.`),
      ...(gaps.length < required.length ? [ONLY_LOCAL] : []),
    ],
  };
}

function groupFindings(id: string, findings: readonly Finding[]): readonly GroupedFinding[] {
  const fullCause = ({ cause, causeWithOutput = cause }: Finding): string => truncated(causeWithOutput);
  const groups = groupBy(findings, (finding) => [finding.severity, fullCause(finding), finding.remedy].join('\n'));
  return Array.from(groups.values(), (group) => {
    const [first] = group;
    const subjects = labelsOf(group);
    const remedy = subjects.length === 1 ? filledRemedy(first) : first.remedy;
    return { id, kind: first.kind, severity: first.severity, subjects, cause: fullCause(first), remedy };
  });
}

/** Replaces the placeholders in a remedy, such as `NODE_ID`, with the values of its finding. */
export const filledRemedy = ({ remedy, values = {} }: Pick<Finding, 'remedy' | 'values'>): string =>
  remedy.replace(/\b[A-Z_]{3,}\b/g, (word) => values[word] ?? word);

const groupGaps = (id: string, gaps: readonly Gap[]): readonly GroupedGap[] =>
  [...groupBy(gaps, ({ reason }) => truncated(reason)).values()].map((group) => ({
    id,
    subjects: group.some(({ subject }) => subject === undefined) ? [] : labelsOf(group),
    reason: truncated(group[0].reason),
  }));

const labelsOf = (outcomes: readonly Outcome[]): readonly string[] => [
  ...new Set(outcomes.flatMap(({ subject }) => (subject === undefined ? [] : truncated(subject.label)))),
];

export const truncated = (text: string): string => (text.length <= MAX_TEXT ? text : `${text.slice(0, MAX_TEXT)}...`);

function notesOf({ machine, region: { unaskedNodes } }: Facts, skipped: ReadonlySet<string>): readonly string[] {
  const noConfig =
    'This machine has no agent configuration in the default places, so its files were not checked; -config names one.';
  const sample = `Clocks, disks, certificates, security and health were checked on ${NODE_SAMPLE} of ${NODE_SAMPLE + unaskedNodes} nodes; -all-nodes asks all.`;
  return [
    ...(machine.installations.length === 0 && !skipped.has('machine.config') ? [noConfig] : []),
    ...(unaskedNodes > 0 ? [sample] : []),
  ];
}
