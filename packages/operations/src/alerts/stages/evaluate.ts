// The evaluate stage runs the doctor's checks on the facts of one poll, and turns their findings into alerts.
import { errorMessage } from '@steppe/values';
import { groupBy } from '@steppe/values/internal';
import { given, type Checked, type Finding, type Outcome } from '../../diagnosis/checks/check.js';
import { CRASH_CHECK } from '../../diagnosis/checks/crash-check.js';
import { runChecks } from '../../diagnosis/report.js';
import type { Alert, Evaluation } from '../alert.js';
import { isCritical } from '../notification.js';
import type { PolledFacts } from '../polling-reader.js';
import { alertRules } from '../rules/alert-rules.js';
import { appFindings } from '../rules/app-findings.js';
import { familyOf, OUTAGE_FAMILY } from '../rules/families.js';
import { findOutage, outageAlert } from '../rules/outage.js';
import { unknownStateTest } from '../rules/unknown-state.js';

export interface RegionEvaluation extends Evaluation {
  /** Whether the poll could not see the region. */
  readonly isOutage: boolean;
}

/** These checks report work in progress, which either ends by itself or becomes the finding of another check. */
const TRANSIENT_CHECKS: ReadonlySet<string> = new Set(['jobs.deploying', 'nodes.draining']);

const detectsOutage = (check: string): boolean => familyOf(check) === OUTAGE_FAMILY;

export function evaluate(facts: PolledFacts, skipped: ReadonlySet<string>): RegionEvaluation {
  const outcomes = collectOutcomes(facts, skipped);
  const findings = outcomes.filter((outcome) => 'severity' in outcome);
  const gaps = outcomes.filter((outcome) => 'reason' in outcome);
  const alerts = deduplicate(findings.filter(needsAlert).map(alertRules(facts)));
  const outage = findOutage(facts.region, findings, gaps);
  if (outage !== undefined)
    return { alerts: [outage, ...alerts], isOutage: true, isUnknown: ({ check }) => !detectsOutage(check) };
  const lacksData = unknownStateTest(facts, gaps);
  return { alerts, isOutage: false, isUnknown: (alert) => !detectsOutage(alert.check) && lacksData(alert) };
}

/** Returns the evaluation of a poll that has thrown an error, which is a monitoring outage too. */
export const failedEvaluation = (error: unknown): RegionEvaluation => ({
  alerts: [outageAlert(`Its watcher fails: ${errorMessage(error)}`, 'Remove the cause.')],
  isOutage: true,
  isUnknown: () => true,
});

function collectOutcomes(facts: PolledFacts, skipped: ReadonlySet<string>): readonly Checked<Outcome>[] {
  // The checks that detect an outage cannot be skipped, because an unnoticed outage would resolve all alerts.
  const results = runChecks(facts, new Set([...skipped].filter((check) => !detectsOutage(check))));
  const ofApps = skipped.has('jobs.failing') ? [] : given(facts.appRecords, (apps) => apps.flatMap(appFindings));
  return [...results, { id: 'jobs.app-status', outcomes: ofApps }].flatMap(({ id, outcomes }) =>
    outcomes.map((outcome) => ({ ...outcome, check: id })),
  );
}

function needsAlert({ check, severity, part }: Checked<Finding>): boolean {
  // The public health report of the agent at the address has no parts, and only repeats that agent's diagnostics.
  const isRepetition = check === 'agents.health' && part === '';
  const isNews = severity !== 'info' || check === CRASH_CHECK.id;
  return isNews && !TRANSIENT_CHECKS.has(check) && !detectsOutage(check) && !isRepetition;
}

/** Keeps the most severe alert of each fingerprint. */
const deduplicate = (alerts: readonly Alert[]): readonly Alert[] =>
  Array.from(groupBy(alerts, ({ id }) => id).values(), (duplicates) => duplicates.find(isCritical) ?? duplicates[0]);
