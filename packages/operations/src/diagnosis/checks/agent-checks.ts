import type { AgentMember, NodeListStub } from '@steppe/api';
import { INSTALLED_VERSION, steppeVersionIn, versionRefusal } from '@steppe/domain/internal';
import { offsetBetween } from '@steppe/runtime/internal';
import { shorten } from '@steppe/values';
import { compareVersionTexts } from '@steppe/values/internal';
import type { AgentFacts, CheckResult } from '../facts/agent-facts.js';
import { valueOf } from '../facts/fact.js';
import { NOT_SUPPORTED } from '../facts/region-reader.js';
import { agentAt, nodeSubject, REGION, serverSubject, type Subject } from '../subject.js';
import {
  diagnosticsOf,
  eachAgent,
  given,
  isServer,
  settingsOf,
  type Check,
  type Facts,
  type Finding,
  type Outcome,
} from './check.js';
import { diskFindings } from './disk-findings.js';
import { expiryFindings } from './expiry-findings.js';
import { isDiagnosed, repeatsOutage } from './duplicate-results.js';
import { healthFinding } from './health-findings.js';
import { clockFindings, MAJORITY, regionClock, SYNCHRONIZE } from './region-clock.js';

/** These health checks of agents are reported by dedicated checks, so `agents.health` leaves them out. */
const LIMITS = /^(server|client)-process-limits$/;
const CERTIFICATES = /^(server|client)-certificates$/;
const CLOCKS = /^(server|client|peer)-clock$/;
const COVERED = [LIMITS, CERTIFICATES, CLOCKS, /^(storage|schedulers|eval-broker)$/];

/** Steppe's version is the build metadata of the API's. */
const versionName = (build: string): string => shorten(build.replace(/^.*\+steppe\./, ''));

interface AgentVersion {
  readonly subject: Subject;
  readonly running: string;
  /** The version on the agent's disk, if that is not the running one. */
  readonly installed: string | undefined;
  /** Why this program does not support the running version, if it does not. */
  readonly refusal: string | undefined;
}

const agentVersion = (subject: Subject, build: string | undefined, installed: string | undefined): AgentVersion => ({
  subject,
  running: versionName(build ?? ''),
  installed,
  refusal: versionRefusal('It', steppeVersionIn(build)),
});
const serverVersion = ({ Name, Tags }: AgentMember): AgentVersion =>
  agentVersion(serverSubject(Name), Tags?.['build'], Tags?.[INSTALLED_VERSION.tag]);
const nodeVersion = (node: NodeListStub): AgentVersion =>
  agentVersion(nodeSubject(node), node.Version, node.InstalledVersion);

function* judgeVersion(
  { subject, running, installed, refusal }: AgentVersion,
  newest: string | undefined,
): Generator<Finding> {
  if (refusal !== undefined) {
    const remedy = 'Follow the manual of that release, and use its command line until then.';
    yield { severity: 'critical', subject, cause: refusal, remedy };
    return;
  }
  if (newest !== undefined && running !== newest) {
    const remedy = 'Finish the upgrade: the servers one at a time, then the client agents.';
    yield {
      severity: 'warning',
      subject,
      cause: `It runs version ${running}, and the newest server ${newest}`,
      remedy,
    };
  }
  if (installed !== undefined) {
    const cause = `It runs version ${running}, and its installed version is ${shorten(installed)}`;
    const remedy = 'Run `steppe upgrade` or `steppe-worker upgrade` on its machine, or restart its agent.';
    yield { severity: 'warning', subject, cause, remedy };
  }
}

function versionFindings({ region }: Facts): readonly Outcome[] {
  const servers = (valueOf(region.servers) ?? []).filter(({ Status }) => Status === 'alive').map(serverVersion);
  const nodes = (valueOf(region.nodes) ?? []).filter(({ Status }) => Status !== 'down').map(nodeVersion);
  const newest = servers
    .map(({ running }) => running)
    .toSorted(compareVersionTexts)
    .at(-1);
  return [
    ...given(region.servers, () => []),
    ...given(region.nodes, () => []),
    ...[...servers, ...nodes].flatMap((agent) => [...judgeVersion(agent, newest)]),
  ];
}

const clockWarning = (subject: Subject, cause: string): Finding => ({
  severity: 'warning',
  subject,
  cause,
  remedy: SYNCHRONIZE,
});

function skewFindings({ region }: Facts): readonly Outcome[] {
  const majority = regionClock(region);
  if (majority !== undefined) {
    return eachAgent(region, diagnosticsOf, ({ clock }, agent) => {
      const findings = clockFindings(agent.subject, offsetBetween(clock, majority), MAJORITY);
      // The agent has a shorter round trip, and so notices smaller offsets.
      const own = resultsOf(agent, /^(server|client)-clock$/).slice(0, 1);
      return findings.length > 0 ? findings : own.map(({ message }) => clockWarning(agent.subject, message));
    });
  }
  const [first, ...others] = region.agents
    .filter(isServer)
    .flatMap(({ subject, diagnostics }) => ('value' in diagnostics ? { subject, clock: diagnostics.value.clock } : []));
  const disagreements =
    first === undefined
      ? []
      : others.flatMap(({ subject, clock }) =>
          clockFindings(
            subject,
            offsetBetween(clock, first.clock),
            `that of ${first.subject.label}, and no majority shows which is right`,
          ),
        );
  // Without a disagreement that this machine can see, the agents' own measurements are reported.
  const warnings = [
    ...(valueOf(region.autopilot)?.ClockWarnings ?? []),
    ...region.agents.flatMap((agent) => resultsOf(agent, CLOCKS).map(({ message }) => message)),
  ];
  const reported = [...new Set(warnings)].map((cause) => clockWarning(REGION, cause));
  return [
    ...(disagreements.length > 0 ? disagreements : reported),
    ...eachAgent(region, diagnosticsOf, (_, { subject }) => [
      { subject, reason: 'no majority of the servers has told the same time' },
    ]),
  ];
}

const resultsOf = ({ diagnostics }: AgentFacts, names: RegExp): readonly CheckResult[] =>
  (valueOf(diagnostics)?.checks ?? []).filter(({ name }) => names.test(name));

const certificateFindings = ({ region, nowMs }: Facts): readonly Outcome[] =>
  eachAgent(region, settingsOf, ({ hasHttpTls, hasRpcTls, certificates }, agent) => {
    if (!hasHttpTls && !hasRpcTls) return [];
    if (certificates.length === 0) return [{ subject: agent.subject, reason: NOT_SUPPORTED }];
    const findings = certificates.flatMap((certificate) => expiryFindings(agent.subject, certificate, nowMs));
    return findings.length > 0
      ? findings
      : resultsOf(agent, CERTIFICATES).map((result) => healthFinding(agent.subject, result));
  });

const spaceFindings = ({ region }: Facts): readonly Outcome[] =>
  eachAgent(region, diagnosticsOf, ({ disks }, { subject, settings }) =>
    disks.length === 0 && valueOf(settings)?.hasDataDir === true
      ? [{ subject, reason: 'the agent cannot read the file system of its data_dir' }]
      : disks.flatMap((disk) => diskFindings(subject, disk)),
  );

function healthFindings({ region }: Facts): readonly Outcome[] {
  return [
    // The health report of the agent at the address needs no token.
    ...(valueOf(region.health) ?? [])
      .filter((result) => !repeatsOutage(region, result) && !isDiagnosed(region, result))
      .map((result) => healthFinding(agentAt(region.address), result)),
    ...eachAgent(region, diagnosticsOf, ({ checks }, agent) =>
      checks
        .filter((result) => !repeatsOutage(region, result) && !COVERED.some((names) => names.test(result.name)))
        .map((result) => healthFinding(agent.subject, result)),
    ),
  ];
}

export const AGENT_CHECKS: readonly Check[] = [
  { id: 'agents.versions', judge: versionFindings },
  { id: 'agents.clock', judge: skewFindings },
  { id: 'agents.certificates', judge: certificateFindings },
  { id: 'agents.disk', judge: spaceFindings },
  {
    id: 'agents.limits',
    judge: ({ region }) =>
      eachAgent(region, diagnosticsOf, (_, agent) =>
        resultsOf(agent, LIMITS).map((result) => healthFinding(agent.subject, result)),
      ),
  },
  { id: 'agents.health', judge: healthFindings },
];
