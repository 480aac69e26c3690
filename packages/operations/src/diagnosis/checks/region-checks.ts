import { shellWord } from '@steppe/command-line';
import { isEvictionRefusal } from '@steppe/domain/internal';
import { evictionRemedy } from '@steppe/setup/internal';
import { expectedOf } from '../conditions/server-conditions.js';
import { valueOf } from '../facts/fact.js';
import { hasCode, saysEtcdHangs, type HealthCode } from '../facts/health-codes.js';
import type { InstalledAgent } from '../facts/machine-facts.js';
import type { RegionFacts } from '../facts/region-facts.js';
import { agentAt, agentOf, REGION } from '../subject.js';
import { withRemedies, type Check, type Diagnosis, type Facts, type Gap, type Outcome } from './check.js';
import { isAlive, needQuorum } from './quorum.js';

const START_AGENT = 'Start the agent, or name another one with -address or NOMAD_ADDR.';
const SEE_MACHINE = 'Follow the remedy of machine.agent, or name another agent with -address or NOMAD_ADDR.';
const NO_STATE = 'It has no state, and has found no server that has one. The region may be healthy';
const RETURN_BY_HAND =
  'Copy the data that you need from its volumes, and give it an empty data_dir and a certificate with a new key. If `join` has set it up, doctor on its machine prints the commands.';
const MATCH_TLS =
  "Set NOMAD_ADDR, NOMAD_CACERT and NOMAD_TLS_SERVER_NAME to match the agent. Run this command on the agent's machine to check its certificate.";
const REJOIN =
  'If the CA of the region has changed, repeat the `join` of this machine, which updates the saved connection.';

const LEADER_REMEDIES = {
  'no-server':
    'Run `steppe start` on the servers. If they have moved, run `steppe join ADDRESS TOKEN` here. Otherwise check -region, client.servers, and that their RPC port, 4647, is open.',
  evicted: 'It can only return as a new node. STEPS',
  unjoined:
    'If other servers run, get a token there with `steppe join-token create -role=server`, stop this agent, and run `steppe join ADDRESS TOKEN` on its machine. If it was configured by hand, set its retry_join instead. If none has its data, restore a backup.',
  gathering:
    'Start the others. If they run, check retry_join, server.encrypt, and that port 4648 is open for TCP and UDP.',
  'lost-quorum':
    'Run `steppe start` on the missing servers. Only if they are off and gone for good, run `steppe operator raft recover DATA_DIR` on a surviving server.',
  damaged:
    'If the region has other servers, start them: once they have a quorum, this one copies their data by itself. If too few are left, run doctor on one of them. If it was the only server, restore a backup with `steppe init -replace -restore=FILE`, and any other flags of its setup. "Corrupt etcd data" in the manual has ways without a backup.',
  'no-storage':
    'Follow the remedy of servers.storage, if there is one, or run this command again in a minute. If nothing changes, check that the servers reach etcd (their own members use port 4649), and read their logs.',
};
type LeaderDiagnosis = Diagnosis<keyof typeof LEADER_REMEDIES>;
type Outage = Pick<LeaderDiagnosis, 'kind' | 'cause'>;

const isSilent = ({ health }: InstalledAgent): boolean => 'value' in health && 'silence' in health.value;

/** The agent that was asked first, if it is on this machine. */
const askedAgent = ({ region, machine }: Facts): InstalledAgent | undefined =>
  machine.agents.find(({ address }) => address === region.address);

function connectionFindings(facts: Facts): readonly Outcome[] {
  const { address, health } = facts.region;
  if ('value' in health) return [];
  const asked = askedAgent(facts);
  // The agent was stopped on purpose, which machine.agent reports.
  if (asked?.setup?.departure !== undefined && isSilent(asked)) return [{ reason: 'no agent answers' }];
  const mayHaveOldCa = asked?.setup !== undefined && /self-signed|issuer|unknown authority/.test(health.missing);
  const remedy = facts.machine.agents.some(isSilent)
    ? SEE_MACHINE
    : (health.advice ?? (/certificate|TLS|HTTPS/.test(health.missing) ? MATCH_TLS : START_AGENT));
  return [
    {
      severity: 'critical',
      subject: agentAt(address),
      cause: `It cannot be asked: ${health.missing}`,
      remedy: mayHaveOldCa ? `${REJOIN} ${remedy}` : remedy,
    },
  ];
}

function evictionSteps(facts: Facts): string {
  const setup = askedAgent(facts)?.setup;
  return setup === undefined ? RETURN_BY_HAND : evictionRemedy({ program: facts.machine.program, dir: setup.dir });
}

/** The saved connection may fail over from this machine's server to a healthy one. */
const unjoinedFindings = ({ agents }: Facts['machine']): readonly LeaderDiagnosis[] =>
  agents.flatMap(({ health, paths }): readonly LeaderDiagnosis[] => {
    const results = valueOf(health) ?? [];
    return 'silence' in results || !results.some((result) => hasCode(result, 'UNJOINED'))
      ? []
      : [{ kind: 'unjoined', severity: 'critical', subject: agentOf(paths), cause: NO_STATE }];
  });

function leaderFindings(facts: Facts): readonly (LeaderDiagnosis | Gap)[] {
  const { region, machine } = facts;
  const { address, health, leader } = region;
  if ('missing' in health) return [{ reason: 'no agent answers' }];
  const agentFinding = (
    kind: Outage['kind'],
    cause: string,
    values: LeaderDiagnosis['values'] = {},
  ): readonly LeaderDiagnosis[] => [{ kind, severity: 'critical', subject: agentAt(address), cause, values }];
  if ('missing' in leader && isEvictionRefusal(leader.missing))
    return agentFinding('evicted', 'The servers refuse it, because it was evicted', { STEPS: evictionSteps(facts) });
  if ('missing' in leader) return agentFinding('no-server', `It reaches no server of the region: ${leader.missing}`);
  if (leader.value.address !== '') return [];
  const reports = (code: HealthCode): boolean => health.value.some((result) => hasCode(result, code));
  if (reports('UNJOINED')) return unjoinedFindings(machine).length > 0 ? [] : agentFinding('unjoined', NO_STATE);
  const damage = health.value.find((result) => hasCode(result, 'ETCD_DATA_DAMAGED'));
  if (damage !== undefined) return agentFinding('damaged', damage.message);
  // The health report of a copied server has the cause and the remedy.
  if (reports('SERVER_COPIED')) return [{ reason: 'the server that was asked is held back' }];
  if (reports('ETCD_MEMBER_FAILING')) return agentFinding('no-storage', 'It cannot use etcd, but other servers can');
  const { kind, cause } = health.value.some(saysEtcdHangs) ? HANGING_ETCD : outageOf(region, reports);
  const dataDir = machine.agents.find(({ role }) => role === 'server')?.dataDir;
  return [
    {
      kind,
      severity: 'critical',
      subject: REGION,
      cause: `It has no leader, so nothing is scheduled; tasks keep running. ${cause}`,
      values: dataDir === undefined ? {} : { DATA_DIR: shellWord(dataDir) },
    },
  ];
}

const HANGING_ETCD: Outage = {
  kind: 'no-storage',
  cause: 'On the server that was asked, etcd runs but has stopped answering: its process or its disk hangs',
};

function outageOf({ servers: members, voters }: RegionFacts, reports: (code: HealthCode) => boolean): Outage {
  const servers = valueOf(members);
  const gathering: Outage = { kind: 'gathering', cause: 'Fewer servers than bootstrap_expect have found each other' };
  const uncounted: Outage = {
    kind: 'lost-quorum',
    cause:
      'Usually, a majority of the voters is down, or cannot be reached on port 4649. If all servers run, their logs say whether etcd or its disk hangs',
  };
  if (reports('GATHERING')) return gathering;
  if (servers === undefined) return uncounted;
  // Gossip omits voters that were forced to leave, or that it has not seen since a restart.
  const isCounted = needQuorum(servers) && voters !== undefined && voters.length > 0;
  const names = isCounted ? voters : servers.map(({ Name }) => Name);
  const failed = names.filter((name) => !servers.some((server) => server.Name === name && isAlive(server)));
  const share = `${names.length - failed.length} of ${names.length} ${isCounted ? 'voters' : 'servers'}`;
  const quorum = Math.floor(names.length / 2) + 1;
  if (needQuorum(servers) && names.length - failed.length < quorum) {
    const cause = `The quorum is lost: ${share} are alive, and ${quorum} are needed. Failed: ${failed.join(', ')}`;
    return { kind: 'lost-quorum', cause };
  }
  if (!isCounted && reports('NO_QUORUM')) return uncounted;
  if (!isCounted && servers.length < expectedOf(servers)) return gathering;
  return {
    kind: 'no-storage',
    cause: `${share} appear alive, so they are electing one, have only just failed, or cannot use etcd`,
  };
}

export const REGION_CHECKS: readonly Check[] = [
  { id: 'region.connection', judge: connectionFindings },
  withRemedies('region.leader', LEADER_REMEDIES, (facts) => [
    ...unjoinedFindings(facts.machine),
    ...leaderFindings(facts),
  ]),
];
