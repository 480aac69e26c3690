import { shellWord } from '@steppe/command-line';
import { formatSpan } from '@steppe/command-line/internal';
import { parseGoDuration } from '@steppe/values';
import { expectedOf, serverConditions, shortageOf } from '../conditions/server-conditions.js';
import type { AgentSettings, CheckResult } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import { hasCode } from '../facts/health-codes.js';
import { serverName, type RegionFacts } from '../facts/region-facts.js';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import { REGION, serverSubject, type Subject } from '../subject.js';
import {
  diagnosticsOf,
  eachServer,
  given,
  isServer,
  settingsOf,
  withRemedies,
  type Check,
  type Diagnosis,
  type Facts,
  type Gap,
} from './check.js';
import { repeatsOutage } from './duplicate-results.js';
import { agentFlag } from './health-findings.js';
import { isAlive, needQuorum } from './quorum.js';

type Outcomes<Remedies> = readonly (Diagnosis<keyof Remedies & string> | Gap)[];

const START = 'Start its agent: run `steppe start` on its machine.';
const ADD =
  'get a token with `steppe join-token create -role=server`, and run `steppe join ADDRESS TOKEN` on each new machine';
const SAVE = '`steppe operator snapshot save FILE` saves one now.';
/** The slack covers the time that a snapshot takes, and the delay of the first one after a start. */
const BACKUP_SLACK_MS = 300_000;
const MAX_BACKUP_AGE_MS = 25 * 3_600_000;

const HEALTH_REMEDIES = {
  needed: 'Run `steppe start` on the stopped servers now. Forcing them to leave does not restore a quorum.',
  stopped: `${START} If it is gone for good, run \`steppe server force-leave SERVER\`, and add another server.`,
  absent: `${START} If it is gone for good, run \`steppe operator raft remove-peer -peer-id=PEER_ID\`, and add another server.`,
  untrusted:
    'If it has missed a change of the CA, get a token with `steppe join-token create -role=server`, and run `steppe join ADDRESS TOKEN` on its machine. If it was configured by hand, replace its certificate and tls.ca_file.',
  lagging:
    'Unless it has just started, check its load, disk and etcd member, and that ports 4647 and 4649 are open between the servers. `steppe operator autopilot health` shows how far it lags.',
};

/** The etcd member of a stopped server keeps voting for a while, so the region may still have a leader. */
function comingOutage(
  { leader, servers, autopilot }: RegionFacts,
  stopped: ReadonlySet<string>,
): Outcomes<typeof HEALTH_REMEDIES> {
  const all = valueOf(servers) ?? [];
  const { Voters, Servers } = valueOf(autopilot) ?? {};
  const learners = new Set((Servers ?? []).filter(({ ID }) => !Voters?.includes(ID)).map(({ Name }) => Name));
  const count = Voters?.length ?? all.length;
  const running = all.filter((each) => isAlive(each) && !stopped.has(each.Name) && !learners.has(each.Name)).length;
  if (!valueOf(leader)?.address || !needQuorum(all) || 2 * running > count) return [];
  const cause = `Only ${running} of its ${count} servers run. It loses the quorum when the etcd members of the others stop, within 5 minutes`;
  return [{ kind: 'needed', severity: 'critical', subject: REGION, cause }];
}

const serversFailingWith = (agents: RegionFacts['agents'], error: string): readonly string[] =>
  agents
    .filter((agent) => isServer(agent) && 'missing' in agent.settings && agent.settings.missing.includes(error))
    .flatMap(({ subject }) => subject.id ?? []);

function serverFindings({ region }: Facts): Outcomes<typeof HEALTH_REMEDIES> {
  const { leader, servers, autopilot, agents } = region;
  const consequence =
    valueOf(autopilot)?.FailureTolerance === 0 ? ', and the region cannot survive another failure' : '';
  const conditions = serverConditions(valueOf(servers) ?? [], valueOf(autopilot)?.Servers ?? []);
  const failed = conditions.filter(({ kind }) => kind === 'failed');
  const finding = (kind: keyof typeof HEALTH_REMEDIES, name: string, cause: string): Diagnosis<typeof kind> => ({
    // Only a leader can remove a server.
    kind: valueOf(leader)?.address === '' ? 'needed' : kind,
    severity: 'warning',
    subject: serverSubject(name),
    cause: `${cause}${consequence}`,
    values: { SERVER: shellWord(name) },
  });
  // Gossip takes a while to declare a server failed.
  const refusing = serversFailingWith(agents, 'connection refused');
  // Without a leader, the asked server may be the one with the old CA.
  const untrusted = valueOf(leader)?.address ? serversFailingWith(agents, 'both agents need the same CA') : [];
  const stopped = new Set([...failed.map(({ name }) => name), ...refusing]);
  return [
    ...comingOutage(region, stopped),
    ...refusing.map((name) => finding('stopped', name, 'It refuses connections')),
    ...untrusted.map((name) => finding('untrusted', name, 'It has another CA than the server that was asked')),
    ...given(servers, () => failed.map(({ name, cause }) => finding('stopped', name, cause))),
    ...given(autopilot, () =>
      conditions
        .filter(({ name }) => !stopped.has(name) && !untrusted.includes(name))
        .map(({ kind, name, cause, peer }) => {
          if (kind === 'lagging') return finding(kind, name, cause);
          const ID = peer?.ID ?? '';
          return { ...finding('absent', serverName({ ID, Name: name }), cause), values: { PEER_ID: shellWord(ID) } };
        }),
    ),
  ];
}

const COUNT_REMEDIES = {
  'no-vote':
    'A new server votes once it has caught up, and the ServerStabilizationTime of `steppe operator autopilot get-config` has passed. If it takes longer, check that port 4649 is open between the servers, and read its log.',
  missing: `Add the missing servers: ${ADD}. If the region has shrunk on purpose, lower server.bootstrap_expect, and restart the servers.`,
  even: `Add a server: ${ADD}. Or run \`steppe leave\` on one; do not just turn it off.`,
  single: `For high availability, add two servers: ${ADD}.`,
  'single-without-etcd': `For high availability, install etcd, set server.bootstrap_expect = 3, and restart it. Then add two servers: ${ADD}.`,
};

const countFindings = ({ region: { leader, servers, autopilot } }: Facts): Outcomes<typeof COUNT_REMEDIES> =>
  given(servers, (all): Outcomes<typeof COUNT_REMEDIES> => {
    // Without a leader, no server can be added or removed.
    if (valueOf(leader)?.address === '') return [{ reason: 'the region has no leader' }];
    if ('missing' in autopilot && needQuorum(all)) return [{ reason: autopilot.missing }];
    const finding = (kind: keyof typeof COUNT_REMEDIES, cause: string): Outcomes<typeof COUNT_REMEDIES> => [
      { kind, severity: kind.startsWith('single') ? 'info' : 'warning', subject: REGION, cause },
    ];
    const count = valueOf(autopilot)?.Voters?.length ?? all.length;
    const expected = expectedOf(all);
    const running = all.filter((server) => isAlive(server) && server.Tags?.['nonvoter'] === undefined).length;
    const isAdequate = count >= expected && count > 1 && count % 2 === 1;
    if (!isAdequate && running > count && needQuorum(all)) {
      return finding('no-vote', `It has ${running} running servers, but only ${count} with a vote`);
    }
    const shortage = shortageOf(count, expected);
    if (shortage !== undefined) return finding('missing', shortage);
    if (count === 1) {
      return finding(
        needQuorum(all) ? 'single' : 'single-without-etcd',
        'It has a single server, and schedules nothing while that is down',
      );
    }
    if (count % 2 === 1 || !needQuorum(all)) return [];
    return finding('even', `It has ${count} servers, which survive no more failures than ${count - 1}`);
  });

const STORAGE_REMEDIES = {
  disk: 'Free space on that disk, or enlarge it, but delete nothing in data_dir/server. The server resumes by itself.',
  quota:
    'Purge jobs and variables, and delete what has ended with `steppe system gc`. If that fails or is not enough, raise server.state.etcd.quota, and that of an external etcd, and restart the servers one at a time.',
  replaced:
    'The server works again. Check its disk, and delete data_dir/server/etcd/data.damaged, which nothing needs.',
  etcd: 'Check that it reaches etcd (the members of the servers use port 4649). Its log has the details: `steppe monitor -tail=100 -follow=false SERVER_FLAG`.',
};

function storageKind(result: CheckResult): keyof typeof STORAGE_REMEDIES {
  if (hasCode(result, 'ETCD_FULL')) return 'quota';
  if (hasCode(result, 'ETCD_DATA_REPLACED')) return 'replaced';
  return hasCode(result, 'DISK_FULL') ? 'disk' : 'etcd';
}

const storageFinding = (subject: Subject, result: CheckResult): Diagnosis<keyof typeof STORAGE_REMEDIES> => ({
  kind: storageKind(result),
  severity: result.isFailed ? 'critical' : 'warning',
  subject,
  cause: result.message,
  values: { SERVER_FLAG: agentFlag(subject, shellWord(subject.id ?? '')) },
});

const storageFindings = ({ region }: Facts): Outcomes<typeof STORAGE_REMEDIES> =>
  eachServer(region, diagnosticsOf, ({ checks }, { subject }) =>
    checks
      .filter(({ name }) => name === 'storage')
      .map((result) =>
        repeatsOutage(region, result) ? { reason: 'the region has no leader' } : storageFinding(subject, result),
      ),
  );

const BACKUP_REMEDIES = {
  rare: `Set server.state.backups.interval to "1h" and restart it, unless you save snapshots yourself. A server saves its first one a minute after its start. ${SAVE}`,
  failing: `Make data_dir/server/backups a writable directory, and free space; the server retries every minute. ${SAVE}`,
};

function backupFindings({ state, isDev }: AgentSettings, subject: Subject): Outcomes<typeof BACKUP_REMEDIES> {
  if (isDev) return [];
  const [intervalMs, ageMs] = [state?.backupInterval, state?.backupAge].map(durationMs);
  if (state === undefined || intervalMs === undefined) return [{ subject, reason: NOT_SUPPORTED }];
  const finding = (kind: keyof typeof BACKUP_REMEDIES, cause: string): Outcomes<typeof BACKUP_REMEDIES> => [
    { kind, severity: 'warning', subject, cause },
  ];
  if (intervalMs === 0) return finding('rare', 'It saves no snapshots');
  if (state.backupError !== '') return finding('failing', `Its last snapshot failed: ${state.backupError}`);
  if (ageMs === undefined || ageMs <= Math.min(2 * intervalMs + BACKUP_SLACK_MS, MAX_BACKUP_AGE_MS)) return [];
  const age = formatSpan(ageMs);
  return finding(
    intervalMs > MAX_BACKUP_AGE_MS ? 'rare' : 'failing',
    state.hasBackup ? `Its newest snapshot is ${age} old` : `It has saved no snapshot in ${age}`,
  );
}

function durationMs(text: string | undefined): number | undefined {
  try {
    return Number(parseGoDuration(text ?? '')) / 1e6;
  } catch {
    return undefined;
  }
}

/** The keys are the names of the servers' health checks. */
const SCHEDULING_REMEDIES = {
  schedulers:
    'On at least one server, set server.num_schedulers above 0, remove server.enabled_schedulers or complete it, and reload; a reload also undoes changes made through /v1/agent/schedulers/config. If a stopped server has the missing workers, start it instead.',
  'eval-broker': 'Resume it with `steppe operator scheduler set-config -pause-eval-broker=false`.',
};

/** Every server reports on the whole region, so one finding stands for all. */
function schedulingFindings({ region }: Facts): Outcomes<typeof SCHEDULING_REMEDIES> {
  const results = region.agents.flatMap(({ diagnostics }) => valueOf(diagnostics)?.checks ?? []);
  return [
    ...(['schedulers', 'eval-broker'] as const).flatMap((kind): Outcomes<typeof SCHEDULING_REMEDIES> => {
      const cause = results.find(({ name }) => name === kind)?.message;
      return cause === undefined ? [] : [{ severity: 'warning', subject: REGION, cause, kind }];
    }),
    ...eachServer(region, diagnosticsOf, () => []),
  ];
}

export const SERVER_CHECKS: readonly Check[] = [
  withRemedies('servers.health', HEALTH_REMEDIES, serverFindings),
  withRemedies('servers.count', COUNT_REMEDIES, countFindings),
  withRemedies('servers.storage', STORAGE_REMEDIES, storageFindings),
  withRemedies('servers.schedulers', SCHEDULING_REMEDIES, schedulingFindings),
  withRemedies('servers.backups', BACKUP_REMEDIES, ({ region }) =>
    eachServer(region, settingsOf, (settings, { subject }) => backupFindings(settings, subject)),
  ),
];
