import type { AgentMember } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { parseGoDuration } from '@steppe/values';
import { formatSpan } from '../../format/time.js';
import type { AgentSettings, CheckResult } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import {
  diagnosticsOf,
  eachServer,
  given,
  isServer,
  settingsOf,
  type Check,
  type Facts,
  type Finding,
  type Outcome,
} from './check.js';
import { healthFinding } from './health-findings.js';

const REGION = 'the region';
/** Of a voter that gossip has not seen since the leader started. */
const UNKNOWN_NAME = '(unknown)';
const RECOVER = 'If they are gone for good, run `steppe operator raft recover DATA_DIR` on a surviving server.';
const START_AGENT = 'Start the agent, or name another one with -address or NOMAD_ADDR.';
const MATCH_TLS =
  "Set NOMAD_ADDR, NOMAD_CACERT and NOMAD_TLS_SERVER_NAME to match the agent. Run this command on the agent's machine to check its certificate.";
const GATHER =
  'Start the others. If they run, check retry_join, server.encrypt, and that port 4648 is open for TCP and UDP.';
const ADD_SERVER = 'with `steppe join`, or with the same settings and cluster key';
const AWAIT_VOTE =
  'A new server votes once it has caught up, so run this command again in a minute. If nothing changes, check that port 4649 is open between the servers, and read the log of the new one.';
/** Time for a snapshot itself, and for the first one after a start. */
const BACKUP_SLACK_MS = 300_000;
const MAX_BACKUP_AGE_MS = 25 * 3_600_000;

const isAlive = ({ Status }: AgentMember): boolean => Status === 'alive';
const expectedOf = (servers: readonly AgentMember[]): number =>
  Math.max(0, ...servers.map(({ Tags }) => Number(Tags?.['expect']) || 0));
/** With an external etcd, the quorum is that cluster's, and one server is enough. */
const needQuorum = (servers: readonly AgentMember[]): boolean =>
  servers.some(({ Tags }) => Tags?.['etcd_port'] !== undefined || Tags?.['build']?.includes('steppe') !== true);

const connectionFindings = ({ region: { address, health } }: Facts): readonly Outcome[] =>
  'value' in health
    ? []
    : [
        {
          severity: 'critical',
          subject: `the agent at ${address}`,
          cause: `It cannot be asked: ${health.missing}`,
          remedy: health.advice ?? (/certificate|TLS|HTTPS/.test(health.missing) ? MATCH_TLS : START_AGENT),
        },
      ];

function leaderFindings({ region: { address, health, leader, servers } }: Facts): readonly Outcome[] {
  if ('missing' in health) return given(leader, () => []);
  if ('missing' in leader) {
    const remedy =
      'Start the servers. If they run, check -region, client.servers of that agent, and that it reaches their RPC port, 4647.';
    return [
      {
        severity: 'critical',
        subject: `the agent at ${address}`,
        cause: `It reaches no server of the region: ${leader.missing}`,
        remedy,
      },
    ];
  }
  if (leader.value.address !== '') return [];
  const { cause, remedy } = outageOf(valueOf(servers), health.value);
  return [
    {
      severity: 'critical',
      subject: REGION,
      cause: `It has no leader, so nothing is scheduled; tasks keep running. ${cause}`,
      remedy,
    },
  ];
}

function outageOf(
  servers: readonly AgentMember[] | undefined,
  health: readonly CheckResult[],
): Pick<Finding, 'cause' | 'remedy'> {
  if (servers === undefined && health.some(({ message }) => message.includes('waiting for servers to bootstrap'))) {
    return { cause: 'Fewer servers than bootstrap_expect have found each other', remedy: GATHER };
  }
  if (servers === undefined) {
    return {
      cause: 'Usually, a majority of the servers is down or has not joined yet',
      remedy: `Start the missing servers. ${RECOVER}`,
    };
  }
  const failed = servers.filter((server) => !isAlive(server)).map(({ Name }) => Name);
  const alive = servers.length - failed.length;
  const quorum = Math.floor(servers.length / 2) + 1;
  if (needQuorum(servers) && alive < quorum) {
    return {
      cause: `The quorum is lost: ${alive} of ${servers.length} servers are alive, and ${quorum} are needed. Failed: ${failed.join(', ')}`,
      remedy: `Start the failed servers with their data. ${RECOVER}`,
    };
  }
  const expected = expectedOf(servers);
  if (servers.length < expected) {
    return {
      cause: `Only ${servers.length} of the ${expected} servers of bootstrap_expect have found each other`,
      remedy: GATHER,
    };
  }
  return {
    cause: `${alive} of ${servers.length} servers appear alive, so they are electing one, have only just failed, or cannot use etcd`,
    remedy: needQuorum(servers)
      ? 'Run this command again in a minute. If nothing changes, check that port 4649 is open between the servers, and read their logs.'
      : 'Check that the servers reach their storage, and read their logs.',
  };
}

/** The etcd member of a stopped server keeps voting for a while, so the region may still have a leader. */
function comingOutage(
  { leader, servers, autopilot }: Facts['region'],
  stopped: ReadonlySet<string>,
): readonly Finding[] {
  const all = (valueOf(servers) ?? []).filter(({ Status }) => Status !== 'left');
  const count = Math.max(all.length, valueOf(autopilot)?.Voters?.length ?? 0);
  const running = all.filter((server) => isAlive(server) && !stopped.has(server.Name)).length;
  if (!valueOf(leader)?.address || !needQuorum(all) || 2 * running > count) return [];
  return [
    {
      severity: 'critical',
      subject: REGION,
      cause: `Only ${running} of its ${count} servers run. It loses the quorum when the etcd members of the others stop, within 5 minutes`,
      remedy: 'Start the other servers now.',
    },
  ];
}

function serverFindings({ region }: Facts): readonly Outcome[] {
  const { servers, autopilot, agents } = region;
  const tolerance = valueOf(autopilot)?.FailureTolerance;
  const consequence = tolerance === 0 ? ', and the region cannot survive another failure' : '';
  const failed = (valueOf(servers) ?? []).filter(({ Status }) => Status === 'failed').map(({ Name }) => Name);
  const finding = (name: string, cause: string, remedy: string): Finding => ({
    severity: 'warning',
    subject: `server ${name}`,
    cause: `${cause}${consequence}`,
    remedy,
    values: { SERVER: shellWord(name) },
  });
  const restart =
    'Start it again. If it is gone for good, add another server, and run `steppe server force-leave SERVER`.';
  // Gossip takes a while to declare a server failed.
  const silent = agents.filter(
    (agent) => isServer(agent) && 'missing' in agent.settings && agent.settings.missing.includes('connection refused'),
  );
  const refusing = silent.map(({ subject }) => subject.replace(/^server /, ''));
  const stopped = new Set([...failed, ...refusing]);
  const remove =
    'Start it again; `steppe operator raft list-peers` has its address. If it is gone for good, run `steppe operator raft remove-peer -peer-id=SERVER`.';
  return [
    ...comingOutage(region, stopped),
    ...refusing.map((name) => finding(name, 'It refuses connections', restart)),
    ...given(servers, () => failed.map((name) => finding(name, 'It has failed', restart))),
    ...given(autopilot, ({ Servers }) =>
      (Servers ?? [])
        .filter(({ Healthy, Name }) => !Healthy && !stopped.has(Name))
        .map(({ ID, Name, SerfStatus }) =>
          SerfStatus === 'alive'
            ? finding(
                Name,
                'It does not keep up with the leader',
                'Unless it has just started, check its load, disk and network. `steppe operator autopilot health` shows how far it lags.',
              )
            : finding(Name === UNKNOWN_NAME ? ID : Name, 'It is not running', Name === UNKNOWN_NAME ? remove : restart),
        ),
    ),
  ];
}

const countFindings = ({ region: { servers, autopilot } }: Facts): readonly Outcome[] =>
  given(servers, (all) => {
    const count = valueOf(autopilot)?.Voters?.length ?? all.length;
    const expected = expectedOf(all);
    const running = all.filter((server) => isAlive(server) && server.Tags?.['nonvoter'] === undefined).length;
    const isSound = count >= expected && count > 1 && count % 2 === 1;
    if (!isSound && running > count && needQuorum(all)) {
      const cause = `It has ${running} running servers, but only ${count} with a vote`;
      return [{ severity: 'warning', subject: REGION, cause, remedy: AWAIT_VOTE }];
    }
    if (count < expected) {
      const cause = `It has ${count} of the ${expected} servers of bootstrap_expect`;
      return [{ severity: 'warning', subject: REGION, cause, remedy: `Add the missing servers ${ADD_SERVER}.` }];
    }
    if (count === 1) {
      const grow = all.some(({ Tags }) => Tags?.['etcd_port'] !== undefined)
        ? ''
        : 'let it use etcd (bootstrap_expect = 3, and a restart), and ';
      const remedy = `For high availability, ${grow}add two servers ${ADD_SERVER}.`;
      return [
        {
          severity: 'info',
          subject: REGION,
          cause: 'It has a single server, and schedules nothing while that is down',
          remedy,
        },
      ];
    }
    if (count % 2 === 1 || !needQuorum(all)) return [];
    const cause = `It has ${count} servers, which survive no more failures than ${count - 1}`;
    return [{ severity: 'warning', subject: REGION, cause, remedy: `Add a server ${ADD_SERVER}.` }];
  });

function backupFindings({ state, isDev }: AgentSettings, subject: string): readonly Outcome[] {
  if (isDev) return [];
  const [intervalMs, ageMs] = [state?.backupInterval, state?.backupAge].map(durationMs);
  if (state === undefined || intervalMs === undefined) return [{ subject, reason: NOT_SUPPORTED }];
  const finding = (cause: string, remedy: string): readonly Finding[] => [
    { severity: 'warning', subject, cause, remedy: `${remedy} \`steppe operator snapshot save FILE\` saves one now.` },
  ];
  if (intervalMs === 0) {
    return finding(
      'It saves no snapshots',
      'Set server.state.backups.interval to "1h" and restart it, unless you save snapshots yourself.',
    );
  }
  if (state.backupError !== '') {
    return finding(
      `Its last snapshot failed: ${state.backupError}`,
      'Make data_dir/server/backups writable, and free space; the server retries every minute.',
    );
  }
  if (ageMs === undefined || ageMs <= Math.min(2 * intervalMs + BACKUP_SLACK_MS, MAX_BACKUP_AGE_MS)) return [];
  return finding(
    state.hasBackup
      ? `Its newest snapshot is ${formatSpan(ageMs)} old`
      : `It has saved no snapshot in ${formatSpan(ageMs)}`,
    'Check its disk, and that server.state.backups.interval is at most a day.',
  );
}

function durationMs(text: string | undefined): number | undefined {
  try {
    return Number(parseGoDuration(text ?? '')) / 1e6;
  } catch {
    return undefined;
  }
}

/** By the name of the servers' health check. */
const SCHEDULING_REMEDIES = {
  schedulers:
    'On at least one server, set server.num_schedulers above 0, remove server.enabled_schedulers or complete it, and reload; a reload also undoes changes made through /v1/agent/schedulers/config. If a stopped server has the missing workers, start it instead.',
  'eval-broker': 'Resume it with `steppe operator scheduler set-config -pause-eval-broker=false`.',
};

/** Every server reports on the whole region, so one finding stands for all. */
function schedulingFindings({ region }: Facts): readonly Outcome[] {
  const results = region.agents.flatMap(({ diagnostics }) => valueOf(diagnostics)?.checks ?? []);
  return [
    ...Object.entries(SCHEDULING_REMEDIES).flatMap(([check, remedy]): readonly Finding[] => {
      const cause = results.find(({ name }) => name === check)?.message;
      return cause === undefined ? [] : [{ severity: 'warning', subject: REGION, cause, remedy }];
    }),
    ...eachServer(region, diagnosticsOf, () => []),
  ];
}

export const SERVER_CHECKS: readonly Check[] = [
  { id: 'region.connection', judge: connectionFindings },
  { id: 'region.leader', judge: leaderFindings },
  { id: 'servers.health', judge: serverFindings },
  { id: 'servers.count', judge: countFindings },
  {
    id: 'servers.storage',
    judge: ({ region }) =>
      eachServer(region, diagnosticsOf, ({ checks }, agent) =>
        checks.filter(({ name }) => name === 'storage').map((result) => healthFinding(agent, result)),
      ),
  },
  { id: 'servers.schedulers', judge: schedulingFindings },
  {
    id: 'servers.backups',
    judge: ({ region }) => eachServer(region, settingsOf, (settings, { subject }) => backupFindings(settings, subject)),
  },
];
