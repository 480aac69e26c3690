// Gives the findings of one look an identity and a time to wait, and says what the look could not see.
import type { App, NodeListStub } from '@steppe/api';
import { RESTART_NOTICE } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { Facts, Finding, Gap } from '../diagnosis/checks/check.js';
import { jobSubject } from '../diagnosis/checks/job-checks.js';
import { isConnected } from '../diagnosis/checks/node-checks.js';
import { REGION } from '../diagnosis/checks/quorum.js';
import { valueOf, type Fact } from '../diagnosis/facts/fact.js';
import { nodeSubject } from '../diagnosis/facts/region-facts.js';
import type { HealthRow } from '../diagnosis/facts/region-reader.js';
import { bounded, filledRemedy, groups, runChecks } from '../diagnosis/report.js';
import { HOLD_MS } from './advance.js';
import { appFindings, RELEASE } from './app-findings.js';
import { digest, storedSubject, type Sighted, type Sighting } from './watch-state.js';

export interface Look extends Facts {
  readonly health: readonly HealthRow[];
  readonly records: Fact<readonly App[]>;
}

type Checked<T> = T & { readonly check: string };

/** Longer than the restart of a machine with the only server. */
const BLIND_MS = 3 * 60_000;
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
/** These end by themselves, or as another finding. */
const WORK_IN_PROGRESS = new Set(['jobs.deploying', 'nodes.draining']);
const [JOB, NODE, SIGHT] = ['job', 'node', 'sight'];
/** Their kinds are separate problems. Those of other checks are stages of one. */
const WITH_SEPARATE_KINDS = new Set(['security.isolation', 'nodes.disks', 'servers.schedulers']);
/** After a colon, their causes quote plugins, container engines, restic or configuration files. */
const QUOTING = /^(?:csi\.|nodes\.drivers|machine\.config|jobs\.backups)/;
/** Without these, the watcher does not see the region. */
const ESSENTIAL = new Set(['region.leader', 'nodes.down', 'jobs.failing']);

/** One fault moves between the checks of a family. */
function familyOf(check: string): string {
  if (/^jobs\.(?:volumes|failing|blocked|degraded|deploying|app-status)$/.test(check)) return JOB;
  if (check === 'nodes.unheard' || check === 'nodes.down') return NODE;
  return check === 'region.connection' || check === 'region.leader' ? SIGHT : check;
}

const isPlanned = ({ Drain, LastDrain, SchedulingEligibility, StatusDescription }: NodeListStub): boolean =>
  Drain || (Boolean(LastDrain) && SchedulingEligibility === 'ineligible') || StatusDescription.includes(RESTART_NOTICE);

/** The finding that the watcher cannot do its work. */
export const blindness = (cause: string, remedy: string, check = 'region.connection'): Sighted => ({
  id: digest(SIGHT),
  owner: 'region',
  check,
  severity: 'critical',
  subject: REGION,
  cause: bounded(oneLine(cause)),
  remedy,
  holdMs: BLIND_MS,
});

export function sight(look: Look, skipped: ReadonlySet<string>): Sighting & { readonly isBlind: boolean } {
  const rows = new Map(look.health.map((row) => [jobSubject({ namespace: row.Namespace, id: row.ID }), row]));
  const apps = skipped.has('jobs.failing') ? [] : (valueOf(look.records) ?? []);
  const outcomes = [
    // The region's own checks tell whether the watcher sees it, so they cannot be skipped.
    ...runChecks(look, new Set([...skipped].filter((check) => familyOf(check) !== SIGHT))),
    { id: 'jobs.app-status', outcomes: apps.flatMap(appFindings) },
  ].flatMap(({ id, outcomes: some }) => some.map((outcome) => ({ ...outcome, check: id })));
  const gaps = outcomes.filter((outcome) => 'reason' in outcome);
  const found = outcomes.filter((outcome) => 'severity' in outcome);
  const outage = findOutage(look, found, gaps);
  const describe = describer(look, rows);
  const findings = found
    .filter(({ check, severity }) => severity !== 'info' && !WORK_IN_PROGRESS.has(check) && familyOf(check) !== SIGHT)
    // The health of the agent at the address, which has no parts, repeats its diagnostics.
    .filter(({ check, part }) => check !== 'agents.health' || part !== '')
    .map(describe);
  const hides = hider(look, rows, gaps);
  return {
    isBlind: outage !== undefined,
    findings: groups([...(outage ? [outage] : []), ...findings], ({ id }) => id).map(
      (group) => group.find(({ severity }) => severity === 'critical') ?? group[0],
    ),
    hides: (entry) => familyOf(entry.check) !== SIGHT && (outage !== undefined || hides(entry)),
  };
}

function findOutage(
  { region }: Look,
  found: readonly Checked<Finding>[],
  gaps: readonly Checked<Gap>[],
): Sighted | undefined {
  const outage = found.find(({ check }) => familyOf(check) === SIGHT);
  if (outage !== undefined) {
    const { check, subject, cause } = outage;
    const remedy = filledRemedy(outage);
    if (subject !== REGION) return blindness(`Its watcher asks ${subject}. ${cause}`, remedy, check);
    // A server that answers without a leader is no mere restart.
    return { ...blindness(cause, remedy, check), holdMs: HOLD_MS };
  }
  const isMute = region.agents.every(({ diagnostics }) => 'missing' in diagnostics);
  const gap = gaps.find(
    ({ check, subject }) => (subject === '' && ESSENTIAL.has(check)) || (isMute && check === 'agents.disk'),
  );
  const remedy = 'Run `steppe doctor` with the address and the token of the watcher, and remove the cause.';
  return gap && blindness(`Its watcher cannot check ${gap.check}: ${gap.reason}`, remedy);
}

function describer(
  { region, records, nowMs }: Look,
  rows: ReadonlyMap<string, HealthRow>,
): (finding: Checked<Finding>) => Sighted {
  const planned = (valueOf(region.nodes) ?? []).filter(isPlanned);
  const plannedSubjects = new Set(planned.map(nodeSubject));
  const isMaintained = planned.some(
    ({ Drain, LastDrain, StatusDescription }) =>
      Drain ||
      StatusDescription.includes(RESTART_NOTICE) ||
      nowMs - Date.parse(LastDrain?.UpdatedAt ?? '') < 4 * PATIENT_MS,
  );
  const apps = new Map(
    (valueOf(records) ?? []).map((app) => [jobSubject({ namespace: app.Namespace, id: app.Name }), app]),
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
      subject: bounded(oneLine(subject)),
      cause: bounded(oneLine(QUOTING.test(check) ? (cause.split(': ', 1)[0] ?? '') : cause)),
      remedy: filledRemedy(finding),
      holdMs: HOLDS[check] ?? (isExpected ? PATIENT_MS : HOLD_MS),
      isEvent,
    };
  };
}

function hider(
  { region, records }: Look,
  rows: ReadonlyMap<string, HealthRow>,
  gaps: readonly Checked<Gap>[],
): Sighting['hides'] {
  const keyOf = (family: string, subject = ''): string => `${family} ${storedSubject(oneLine(subject))}`;
  // A job between two attempts has not recovered, and neither has one whose failed run was collected.
  const isUndecided = ({ Status, DeploymentID, Periodic, ChildID }: HealthRow): boolean =>
    Status === 'deploying' || (Status === 'healthy' ? Periodic && ChildID === '' : DeploymentID !== '');
  const unseen = new Set([
    ...gaps.map(({ check, subject }) => keyOf(familyOf(check), subject)),
    ...[...rows].filter(([, row]) => isUndecided(row)).map(([subject]) => keyOf(JOB, subject)),
    ...('missing' in records ? [keyOf(JOB)] : []),
    ...(region.domains === undefined ? [keyOf('jobs.domains'), keyOf('jobs.traefik')] : []),
    ...(region.domains?.Address === ''
      ? region.domains.Domains.map(({ Name }) => keyOf('jobs.domains', `domain ${Name}`))
      : []),
    ...(region.domains?.Namespaces?.length && !region.domains.traefik ? [keyOf('jobs.traefik')] : []),
    // The agents that were not asked, or have not answered.
    ...[
      ...(valueOf(region.nodes) ?? []).filter((node) => !isConnected(node)).map(nodeSubject),
      ...(valueOf(region.servers) ?? []).filter(({ Status }) => Status !== 'alive').map(({ Name }) => `server ${Name}`),
      ...region.agents.filter(({ settings }) => 'missing' in settings).map(({ subject }) => subject),
    ].map((subject) => keyOf('', subject)),
  ]);
  const visible = new Set([...rows.values()].map(({ Namespace }) => digest(`namespace ${Namespace}`)));
  return ({ check, subject, owner }) =>
    unseen.has(keyOf(familyOf(check))) ||
    unseen.has(keyOf(familyOf(check), subject)) ||
    // A node that has left on purpose is no longer lost.
    (familyOf(check) !== NODE && unseen.has(keyOf('', subject))) ||
    (check.startsWith('jobs.') && 'missing' in region.seesAllJobs && !visible.has(owner));
}
