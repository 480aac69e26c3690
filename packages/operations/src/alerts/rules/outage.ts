// A monitoring outage is a poll that cannot see the region. It is an alert of its own.
import { oneLine } from '@steppe/values/internal';
import type { Checked, Finding, Gap } from '../../diagnosis/checks/check.js';
import type { RegionFacts } from '../../diagnosis/facts/region-facts.js';
import { filledRemedy, truncated } from '../../diagnosis/report.js';
import { REGION } from '../../diagnosis/subject.js';
import { digest, type Alert } from '../alert.js';
import { HOLD_MS } from '../timings.js';
import { familyOf, OUTAGE_FAMILY } from './families.js';

/** This hold time outlasts the reboot of a machine that runs the only server. */
export const REBOOT_HOLD_MS: number = 3 * 60_000;
/** The watcher is of no use if one of these checks lacks all of its data. */
const ESSENTIAL_CHECKS: ReadonlySet<string> = new Set([
  'region.leader',
  'nodes.down',
  'jobs.failing',
  'jobs.app-status',
  'jobs.backups',
]);
const GAP_REMEDY = 'Run `steppe doctor` with the address and the token of the watcher, and remove the cause.';

export const outageAlert = (cause: string, remedy: string, check = 'region.connection'): Alert => ({
  id: digest(OUTAGE_FAMILY),
  owner: 'region',
  check,
  severity: 'critical',
  subject: REGION.label,
  cause: truncated(oneLine(cause)),
  remedy,
  holdMs: REBOOT_HOLD_MS,
});

/** Returns an alert if no agent answers, the region has no leader, or an essential check could not run. */
export function findOutage(
  region: RegionFacts,
  findings: readonly Checked<Finding>[],
  gaps: readonly Checked<Gap>[],
): Alert | undefined {
  const finding = findings.find(({ check }) => familyOf(check) === OUTAGE_FAMILY);
  if (finding !== undefined) {
    const { check, subject, cause } = finding;
    const remedy = filledRemedy(finding);
    if (subject.kind !== 'region') return outageAlert(`Its watcher asks ${subject.label}. ${cause}`, remedy, check);
    // A server that answers without a leader is not merely rebooting, so this alert has the default hold time.
    return { ...outageAlert(cause, remedy, check), holdMs: HOLD_MS };
  }
  const lacksAllDiagnostics = region.agents.every(({ diagnostics }) => 'missing' in diagnostics);
  const gap = gaps.find(
    ({ check, subject }) =>
      (subject === undefined && ESSENTIAL_CHECKS.has(check)) || (lacksAllDiagnostics && check === 'agents.disk'),
  );
  return gap && outageAlert(`Its watcher cannot check ${gap.check}: ${gap.reason}`, GAP_REMEDY);
}
