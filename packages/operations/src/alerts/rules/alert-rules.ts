import type { NodeListStub } from '@steppe/api';
import { RESTART_NOTICE } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { Checked, Finding } from '../../diagnosis/checks/check.js';
import { jobSubject } from '../../diagnosis/checks/job-checks.js';
import { valueOf } from '../../diagnosis/facts/fact.js';
import { nodeSubject } from '../../diagnosis/facts/region-facts.js';
import type { HealthRow } from '../../diagnosis/facts/region-reader.js';
import { filledRemedy, truncated } from '../../diagnosis/report.js';
import { digest, type Alert } from '../alert.js';
import type { PolledFacts } from '../polling-reader.js';
import { HOLD_MS } from '../timings.js';
import { RELEASE } from './app-findings.js';
import { familyOf, JOB_FAMILY as JOB, NODE_FAMILY as NODE } from './families.js';
import { REBOOT_HOLD_MS as BLIND_MS } from './outage.js';

/** For what is normal while somebody works on the region, and needs a person only if it stays. */
const PATIENT_MS = 15 * 60_000;
const UPGRADE_MS = 6 * 3_600_000;
const HOLDS: Readonly<Record<string, number>> = {
  'machine.agent': BLIND_MS,
  'machine.version': UPGRADE_MS,
  'agents.versions': UPGRADE_MS,
  'extensions.servers': UPGRADE_MS,
  'extensions.data': UPGRADE_MS,
  'servers.count': PATIENT_MS,
};
/** Their kinds are separate problems. Those of other checks are stages of one. */
const WITH_SEPARATE_KINDS = new Set(['security.isolation', 'nodes.disks', 'servers.schedulers']);
/** After a colon, their causes quote plugins, container engines, restic or configuration files. */
const QUOTING = /^(?:csi\.|nodes\.drivers|machine\.config|jobs\.backups)/;
const isPlanned = ({ Drain, LastDrain, SchedulingEligibility, StatusDescription }: NodeListStub): boolean =>
  Drain || (Boolean(LastDrain) && SchedulingEligibility === 'ineligible') || StatusDescription.includes(RESTART_NOTICE);

export function alertRules({
  region,
  appRecords,
  jobHealth,
  nowMs,
}: PolledFacts): (finding: Checked<Finding>) => Alert {
  const rows = new Map<string, HealthRow>(
    jobHealth.map((row) => [jobSubject({ namespace: row.Namespace, id: row.ID }), row]),
  );
  const planned = (valueOf(region.nodes) ?? []).filter(isPlanned);
  const plannedSubjects = new Set(planned.map(nodeSubject));
  const isMaintained = planned.some(
    ({ Drain, LastDrain, StatusDescription }) =>
      Drain ||
      StatusDescription.includes(RESTART_NOTICE) ||
      nowMs - Date.parse(LastDrain?.UpdatedAt ?? '') < 4 * PATIENT_MS,
  );
  const apps = new Map(
    (valueOf(appRecords) ?? []).map((app) => [jobSubject({ namespace: app.Namespace, id: app.Name }), app]),
  );
  const domains = new Map(region.domains?.Domains.map((domain) => [`domain ${domain.Name}`, domain]));
  return (finding) => {
    const { check, subject, severity, kind = '', cause } = finding;
    const family = familyOf(check);
    const row = family === JOB ? rows.get(subject) : undefined;
    const [app, domain] = [apps.get(subject), domains.get(subject)];
    const isOfRelease = app && row && (row.DeploymentID !== '' || app.Releases[0]?.Outcome === 'failed');
    const part = finding.part ?? (isOfRelease ? RELEASE : WITH_SEPARATE_KINDS.has(check) ? kind : '');
    const isEvent = row?.Status === 'failing' && row.Periodic && row.AllocID !== '';
    const validity = domain && region.domains?.certificates[domain.Name]?.validity;
    const isExpected =
      (family === NODE && plannedSubjects.has(subject)) ||
      (validity !== undefined && valueOf(validity) === null) ||
      (isMaintained &&
        !isEvent &&
        (row?.Task === '' || subject === 'ingress' || /^(?:csi\.|servers\.health)/.test(check)));
    const namespace = domain?.Namespace ?? /(?: in|^namespace) ([\w.-]+)$/.exec(subject)?.[1];
    return {
      id: digest(family, subject, part),
      owner: namespace === undefined ? check : `namespace ${namespace}`,
      check,
      severity: severity === 'critical' ? severity : 'warning',
      subject: truncated(oneLine(subject)),
      cause: truncated(oneLine(QUOTING.test(check) ? (cause.split(': ', 1)[0] ?? '') : cause)),
      remedy: filledRemedy(finding),
      holdMs: HOLDS[check] ?? (isExpected ? PATIENT_MS : HOLD_MS),
      isEvent,
    };
  };
}
