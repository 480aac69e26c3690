// The rules that give a finding its fingerprint, its owner and its hold time.
import type { App, NodeListStub } from '@steppe/api';
import { decodeNodeNotices } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { Checked, Finding } from '../../diagnosis/checks/check.js';
import { CRASH_CHECK } from '../../diagnosis/checks/crash-check.js';
import { valueOf } from '../../diagnosis/facts/fact.js';
import type { RegionFacts } from '../../diagnosis/facts/region-facts.js';
import type { HealthRow } from '../../diagnosis/facts/job-health-rows.js';
import { filledRemedy, truncated } from '../../diagnosis/report.js';
import type { Subject } from '../../diagnosis/subject.js';
import { digest, namespaceOwner, type Alert, type Series } from '../alert.js';
import type { PolledFacts } from '../polling-reader.js';
import { HOLD_MS } from '../timings.js';
import { RELEASE_PART } from './app-findings.js';
import { familyOf, JOB_FAMILY, NODE_FAMILY } from './families.js';
import { REBOOT_HOLD_MS } from './outage.js';

/** The rules cannot read quoted output, so it cannot reach a notification. */
type SafeFinding = Omit<Checked<Finding>, 'causeWithOutput'>;

const HOUR_MS = 3_600_000;
/**
 * The hold time of problems that are normal while somebody works on the region, and need attention only if they stay.
 */
const MAINTENANCE_HOLD_MS = 15 * 60_000;
const UPGRADE_HOLD_MS = 6 * HOUR_MS;
const HOLD_TIMES: Readonly<Record<string, number>> = {
  'machine.agent': REBOOT_HOLD_MS,
  'machine.version': UPGRADE_HOLD_MS,
  'agents.versions': UPGRADE_HOLD_MS,
  'extensions.servers': UPGRADE_HOLD_MS,
  'extensions.data': UPGRADE_HOLD_MS,
  'servers.count': MAINTENANCE_HOLD_MS,
};
/** The ingress has seen the errors of an app last for some time already. */
const ERRORS_HOLD_MS = HOLD_MS / 2;
/** The kinds of causes with which the health of a job reports its crashes, and names what has caused them. */
const CRASH_KINDS: ReadonlySet<string> = new Set(['exit', 'oom', 'check']);
/** The kinds of these checks are separate problems. The kinds of other checks are phases of one problem. */
const CHECKS_WITH_SEPARATE_KINDS: ReadonlySet<string> = new Set([
  'security.isolation',
  'nodes.disks',
  'servers.schedulers',
]);
const CHECKS_AFFECTED_BY_MAINTENANCE: ReadonlySet<string> = new Set(['csi.plugins', 'csi.volumes', 'servers.health']);

/** Returns the function that turns the findings of one poll into alerts. */
export function alertRules({ region, jobHealth, appRecords, nowMs }: PolledFacts): (finding: SafeFinding) => Alert {
  const jobs = new Map(jobHealth.map((job) => [`${job.Namespace}/${job.ID}`, job]));
  const apps = new Map((valueOf(appRecords) ?? []).map((app) => [`${app.Namespace}/${app.Name}`, app]));
  const plannedNodes = (valueOf(region.nodes) ?? []).filter(isOutOfServiceOnPurpose);
  const isDuringMaintenance = plannedNodes.some((node) => isBeingMaintained(node, nowMs));

  return (finding) => {
    const { check, subject, severity, cause } = finding;
    const family = familyOf(check);
    const key = `${subject.namespace}/${subject.id}`;
    const job = family === JOB_FAMILY ? jobs.get(key) : undefined;
    const isEvent = job !== undefined && isFailedRun(job);
    const isExpected =
      (family === NODE_FAMILY && plannedNodes.some(({ ID }) => ID === subject.id)) ||
      awaitsFirstCertificate(region, subject) ||
      (isDuringMaintenance && !isEvent && mayFollowFromMaintenance(finding, job));
    const series = check === CRASH_CHECK.id ? seriesOf(subject, jobs.get(key), apps.get(key), nowMs) : undefined;
    const usualHoldMs = check === 'jobs.requests' && subject.kind === 'app' ? ERRORS_HOLD_MS : HOLD_MS;
    const owner = subject.namespace === undefined ? check : namespaceOwner(subject.namespace);
    return {
      id: digest(family, subject.label, partOf(finding, job, apps.get(key))),
      // Crashes have a quota of their own, so that past ones leave room for the present problems of their namespace.
      owner: series ? `${owner}, about crashes` : owner,
      check,
      severity: severity === 'critical' ? severity : 'warning',
      subject: truncated(oneLine(subject.label)),
      cause: truncated(oneLine(cause)),
      remedy: filledRemedy(finding),
      holdMs: HOLD_TIMES[check] ?? (isExpected ? MAINTENANCE_HOLD_MS : usualHoldMs),
      isEvent: isEvent || series !== undefined,
      series,
    };
  };
}

function seriesOf(subject: Subject, job: HealthRow | undefined, app: App | undefined, nowMs: number): Series {
  const lastMs = Date.parse(job?.Crashes?.Recent[0]?.Time ?? '');
  // The alert about a failed deployment lasts until the next one, so it covers only the crashes up to its own time.
  const isCovered =
    job !== undefined &&
    CRASH_KINDS.has(job.Cause?.Kind ?? '') &&
    (job.Status === 'failing' || job.DeploymentID === '' || lastMs <= Date.parse(job.Since));
  const coveredBy = isCovered
    ? digest(JOB_FAMILY, subject.label, isOfRelease(job, app) ? RELEASE_PART : '')
    : undefined;
  return { lastMs, ageMs: Math.max(0, nowMs - lastMs), coveredBy };
}

const isOfRelease = (job: HealthRow | undefined, app: App | undefined): boolean =>
  app !== undefined && job !== undefined && (job.DeploymentID !== '' || app.Releases[0]?.Outcome === 'failed');

/** Distinguishes the alerts of one family about one subject. */
function partOf({ check, part, kind = '' }: SafeFinding, job: HealthRow | undefined, app: App | undefined): string {
  if (part !== undefined) return part;
  if (isOfRelease(job, app)) return RELEASE_PART;
  return CHECKS_WITH_SEPARATE_KINDS.has(check) ? kind : '';
}

const isFailedRun = ({ Status, Periodic, AllocID }: HealthRow): boolean =>
  Status === 'failing' && Periodic && AllocID !== '';

const isRestarting = ({ StatusDescription }: NodeListStub): boolean =>
  decodeNodeNotices(StatusDescription).some(({ kind }) => kind === 'restarting');

const isOutOfServiceOnPurpose = (node: NodeListStub): boolean =>
  node.Drain || isRestarting(node) || (Boolean(node.LastDrain) && node.SchedulingEligibility === 'ineligible');

/** A node that stays drained for more than an hour no longer excuses the problems of others. */
const isBeingMaintained = (node: NodeListStub, nowMs: number): boolean =>
  node.Drain || isRestarting(node) || nowMs - Date.parse(node.LastDrain?.UpdatedAt ?? '') < HOUR_MS;

/** Maintenance can leave a job without a node, but it does not make a task fail. */
const mayFollowFromMaintenance = ({ check, subject }: SafeFinding, job: HealthRow | undefined): boolean =>
  job?.Task === '' || subject.kind === 'ingress' || CHECKS_AFFECTED_BY_MAINTENANCE.has(check);

function awaitsFirstCertificate({ domains }: RegionFacts, { kind, id = '' }: Subject): boolean {
  const validity = kind === 'domain' ? domains?.certificates[id]?.validity : undefined;
  return validity !== undefined && valueOf(validity) === null;
}
