import { BUILD } from '@steppe/agent-core';
import { shellWord } from '@steppe/command-line';
import { versionRefusal } from '@steppe/domain/internal';
import { commandLine } from '@steppe/setup/internal';
import { compareVersionTexts } from '@steppe/values/internal';
import { valueOf } from '../facts/fact.js';
import { hasCode } from '../facts/health-codes.js';
import type { Cgroups, InstalledAgent } from '../facts/machine-facts.js';
import { agentOf, fileSubject, MACHINE } from '../subject.js';
import { given, type Check, type Facts, type Finding, type Outcome } from './check.js';
import { diskFindings } from './disk-findings.js';
import { expiryFindings } from './expiry-findings.js';
import { isDiagnosed, repeatsOutage } from './duplicate-results.js';
import { clockFindings, MAJORITY, regionClock } from './region-clock.js';
import { leftFinding, silenceFinding, SILENCE_KINDS, unfinishedFinding } from './silent-agent.js';

const OLDEST_NODE: readonly [major: number, minor: number] = [20, 19];
const OLDEST_MAINTAINED_NODE = 22;
/** Other checks cover these warnings about a configuration. */
const COVERED = /mTLS is not configured|Bootstrap mode|Number of bootstrap servers/;

const CUT_OFF =
  'The region has a leader, from which this server is cut off. If the CA has changed while it was off, repeat `steppe join` with a new token. Otherwise check that port 4649 is open.';

const CGROUP_PROBLEMS: Readonly<Record<Exclude<Cgroups, 'usable'>, Pick<Finding, 'severity' | 'cause' | 'remedy'>>> = {
  absent: {
    severity: 'warning',
    cause: 'There are no cgroups in /sys/fs/cgroup',
    remedy: 'Run the client agent on Linux, with cgroups mounted there.',
  },
  incomplete: {
    severity: 'warning',
    cause: '/sys/fs/cgroup lacks a controller, such as cpu or memory',
    remedy: "Enable it in the kernel, or delegate it to the agent's container.",
  },
  'read-only': {
    severity: 'warning',
    cause: '/sys/fs/cgroup is read-only',
    remedy: 'Run the agent outside of a container, or make its container privileged.',
  },
  'not-root': { severity: 'info', cause: 'This user may not create cgroups', remedy: 'Run the client agent as root.' },
};

/** Defines a check of each agent that is configured on this machine. */
const installedAgentCheck = (
  id: string,
  judge: (agent: InstalledAgent, facts: Facts) => readonly Outcome[],
  concerns: (agent: InstalledAgent) => boolean = () => true,
): Check => ({
  id,
  applies: ({ machine }) => machine.agents.some(concerns) || machine.agents.length < machine.installations.length,
  judge: (facts) => [
    ...facts.machine.installations.flatMap((installation) =>
      'value' in installation.loaded
        ? []
        : { subject: fileSubject(installation.paths), reason: 'the configuration was not loaded' },
    ),
    ...facts.machine.agents.flatMap((agent) => judge(agent, facts)),
  ],
});

function nodeFindings({ machine: { nodeVersion } }: Facts): readonly Outcome[] {
  const [major = 0, minor = 0] = nodeVersion.split('.').map(Number);
  const [oldestMajor, oldestMinor] = OLDEST_NODE;
  const finding = { subject: MACHINE, remedy: 'Install a current LTS release of Node.js, and restart any agent here.' };
  if (major < oldestMajor || (major === oldestMajor && minor < oldestMinor)) {
    return [
      { ...finding, severity: 'critical', cause: `Node.js ${nodeVersion} is older than ${OLDEST_NODE.join('.')}` },
    ];
  }
  return major < OLDEST_MAINTAINED_NODE
    ? [{ ...finding, severity: 'info', cause: `Node.js ${nodeVersion} gets no more security fixes` }]
    : [];
}

const configFindings = ({ machine }: Facts): readonly Outcome[] =>
  machine.installations.flatMap(({ paths, loaded, isForbidden }): readonly Outcome[] => {
    const subject = fileSubject(paths);
    const remedy = `Correct it, and check it with \`${machine.program} config validate ${paths.map((path) => shellWord(path)).join(' ')}\`.`;
    if ('missing' in loaded) {
      return [
        isForbidden
          ? { subject, reason: 'permission denied: run this command as root' }
          : {
              severity: 'critical',
              subject,
              cause: 'The configuration cannot be loaded',
              causeWithOutput: loaded.missing,
              remedy,
            },
      ];
    }
    return loaded.value.warnings
      .filter((warning) => !COVERED.test(warning))
      .map((warning) => ({
        severity: 'warning',
        subject,
        cause: 'The configuration causes a warning',
        causeWithOutput: warning.replace(/^WARNING: /, ''),
        remedy,
      }));
  });

function certificateFindings(agent: InstalledAgent, { nowMs }: Facts): readonly Outcome[] {
  const subject = fileSubject(agent.paths);
  const remedy =
    agent.setup === undefined
      ? "Use the region's CA, and a certificate with its key from one `steppe tls cert create`."
      : 'Restore the file. To get a new certificate, repeat the `steppe init` or `steppe join` of this machine.';
  if (agent.tls === undefined) return [];
  if (agent.setup?.hasLostData === true) return [{ subject, reason: 'its data directory is lost' }];
  return given(
    agent.tls,
    ({ problem, certificates }) => [
      ...(problem === undefined ? [] : [{ severity: 'critical', subject, cause: problem, remedy } satisfies Finding]),
      ...certificates.flatMap((certificate) => expiryFindings(subject, certificate, nowMs)),
    ],
    subject,
  );
}

const keyFindings = ({ secretFiles }: InstalledAgent): readonly Outcome[] =>
  secretFiles.flatMap(({ path, mode }) => given(mode, (bits) => judgeSecretFile(path, bits), fileSubject([path])));

function judgeSecretFile(path: string, mode: number | null): readonly Finding[] {
  const subject = fileSubject([path]);
  if (mode === null) {
    const remedy = 'Restore it, or correct its path in the configuration.';
    return [{ severity: 'critical', subject, cause: 'The file does not exist', remedy }];
  }
  if ((mode & 0o007) === 0) return [];
  const cause = `It contains a secret, and its mode ${mode.toString(8)} gives every user access`;
  const remedy = "Give it to the agent's user or group, and run `chmod o-rwx FILE`.";
  return [{ severity: 'warning', subject, cause, remedy, values: { FILE: shellWord(path) } }];
}

function etcdFindings(agent: InstalledAgent): readonly Outcome[] {
  const subject = fileSubject(agent.paths);
  const remedy =
    'On Debian 12, Ubuntu 24.04 and newer, run `apt-get install etcd-server` and `systemctl disable --now etcd`: the server starts etcd itself. Elsewhere, put the `etcd` of a release of the etcd project into /usr/local/bin.';
  return given(
    agent.etcdProblem ?? { value: null },
    (cause) => (cause === null ? [] : [{ severity: 'critical', subject, cause, remedy }]),
    subject,
  );
}

function cgroupFindings({ cgroups = 'usable' }: InstalledAgent): readonly Outcome[] {
  if (cgroups === 'usable') return [];
  const problem = CGROUP_PROBLEMS[cgroups];
  return [
    { ...problem, subject: MACHINE, cause: `${problem.cause}, so tasks have no limits and there is no exec driver` },
  ];
}

function agentFindings(agent: InstalledAgent, { region, machine }: Facts): readonly Outcome[] {
  const subject = agentOf(agent.paths);
  const unit = agent.role === 'server' ? 'steppe' : 'steppe-worker';
  const output = agent.setup === undefined ? 'the output of the agent' : `${agent.dataDir}/agent.log`;
  const log = `Its log has the details: \`journalctl -u ${unit}\`, or ${output}.`;
  const hasLeader = Boolean(valueOf(region.leader)?.address);
  return given(
    agent.health,
    (health): readonly Finding[] => {
      const unfinished = agent.setup?.departure === undefined ? unfinishedFinding(agent, machine.program) : undefined;
      if (unfinished !== undefined) return [{ ...unfinished, subject }];
      if ('silence' in health) return [{ ...silenceFinding(agent, health.silence, machine.program), subject }];
      if (agent.setup?.departure === 'left') return [{ ...leftFinding(agent, machine.program), subject }];
      const isReported = (message: string): boolean =>
        valueOf(region.health)?.some((other) => other.message === message) === true;
      return health
        .filter((result) => !hasCode(result, 'UNJOINED'))
        .filter(
          (result) => !repeatsOutage(region, result) && !isDiagnosed(region, result) && !isReported(result.message),
        )
        .map((result) => ({
          severity: result.isFailed ? 'critical' : 'warning',
          subject,
          cause: result.message,
          remedy: `${hasLeader && hasCode(result, 'NO_QUORUM') ? CUT_OFF : 'Remove the cause.'} ${log}`,
        }));
    },
    subject,
  );
}

function versionFindings(agent: InstalledAgent, { machine: { program } }: Facts): readonly Outcome[] {
  const { version, setup } = agent;
  if (version === undefined || version === BUILD.steppeVersion) return [];
  const upgrade =
    setup === undefined ? 'Restart the agent.' : `Run \`${commandLine({ program, dir: setup.dir }, 'upgrade')}\`.`;
  const outdated = versionRefusal('It', version);
  const isNewer = compareVersionTexts(version, BUILD.steppeVersion) > 0;
  return [
    {
      severity: 'warning',
      subject: agentOf(agent.paths),
      cause: `It runs version ${version}, and the installed ${program} is ${BUILD.steppeVersion}`,
      remedy: isNewer ? `Install version ${version} of ${program}.` : outdated === undefined ? upgrade : `${outdated}.`,
    },
  ];
}

function ownClockFindings({ region, machine }: Facts): readonly Outcome[] {
  const majority = regionClock(region);
  const other = majority ?? valueOf(region.leader)?.clock;
  const reference = majority === undefined ? `that of the agent at ${region.address}` : MAJORITY;
  const findings =
    other === undefined ? [] : clockFindings(MACHINE, { ...other, offsetMs: -other.offsetMs }, reference);
  // Without an agent, this machine's clock does not affect the region. Without a majority, either clock may be wrong.
  const isDecisive = machine.installations.length > 0 && majority !== undefined;
  if (findings.length > 0)
    return isDecisive ? findings : findings.map((finding) => ({ ...finding, severity: 'warning' }));
  if (majority !== undefined) return [];
  return given(region.servers, () => [{ reason: 'no majority of the servers has told the same time' }]);
}

export const MACHINE_CHECKS: readonly Check[] = [
  { id: 'machine.nodejs', judge: nodeFindings },
  { id: 'machine.config', applies: ({ machine }) => machine.installations.length > 0, judge: configFindings },
  installedAgentCheck('machine.certificates', certificateFindings, ({ tls }) => tls !== undefined),
  installedAgentCheck('machine.keys', keyFindings),
  installedAgentCheck('machine.etcd', etcdFindings, ({ etcdProblem }) => etcdProblem !== undefined),
  installedAgentCheck('machine.disk', (agent) =>
    given(agent.disks, (disks) => disks.flatMap((disk) => diskFindings(MACHINE, disk)), fileSubject(agent.paths)),
  ),
  installedAgentCheck('machine.cgroups', cgroupFindings, ({ cgroups }) => cgroups !== undefined),
  { ...installedAgentCheck('machine.agent', agentFindings), kinds: SILENCE_KINDS },
  installedAgentCheck('machine.version', versionFindings, ({ version }) => version !== undefined),
  { id: 'machine.clock', judge: ownClockFindings },
];
