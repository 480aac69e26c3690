import { shellWord } from '@steppe/command-line';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { COPY_REFUSAL, EVICTION_REFUSAL, isEvictionRefusal, SERVER_COPY_REFUSAL } from '@steppe/domain/internal';
import { sleep } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { createReadStream, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import * as v from 'valibot';
import { callAgent, printable } from '../cluster/agent-api.js';
import { fetchJoinStatus, type StatusReply } from '../cluster/join-status.js';
import { failure } from '../errors.js';
import { awaitRejoin } from '../leave/ask-agent.js';
import { readBackgroundPid, reloadBackground, startBackground, stopBackground } from '../machine/background.js';
import { requireClosedPorts } from '../machine/closed-ports.js';
import { isPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import {
  installUnits,
  isUnitActive,
  reloadUnit,
  startUnit,
  readUnitLog,
  unitOf,
  updateUnits,
} from '../machine/systemd.js';
import { commandLine, copyRemedy, evictionRemedy, invocationOf, isRemote } from '../plan/advice.js';
import type { Endpoint } from '../plan/endpoint.js';
import type { Layout } from '../plan/layout.js';
import type { PlannedRestart } from '../plan/planned-restart.js';
import { startPlan, type Runner, type StartFacts, type StartStep } from '../plan/start-plan.js';
import { readAgentData } from './agent-data.js';
import { announceRestart, reportLosses } from './announce-restart.js';
import { answerIn, serverApi } from './contact-region.js';
import { ownApi, type Installation } from './installation.js';
import { updateFirewallCapability } from './firewall-capability.js';
import { stopAgent } from './local-agents.js';
import { replaceOtherVersion, requireOwnVersion } from './replace-version.js';
import { refuseOutdatedServers } from './running-versions.js';

const READY_TIMEOUT_MS = 120_000;
const NOTICE_AFTER_MS = 5_000;
const POLL_MS = 250;
const LOG_TAIL_BYTES = 65_536;
const LOG_LINES = 12;

const LOST_STATE = `The server runs, but its region has lost its state: it has no jobs, and accepts no token.
Put the data back, or restore a backup or a snapshot: see "The database is lost" in the manual. To begin anew, repeat \`steppe init\` with its flags.`;

const HEALTH = v.record(v.string(), v.object({ message: v.string() }));

const STEPS: Readonly<Record<StartStep, (layout: Layout, host: SetupHost) => Promise<void> | void>> = {
  'stop background': stopBackground,
  'install units': installUnits,
  'start background': startBackground,
  'start unit': startUnit,
  'reload background': reloadBackground,
  'reload unit': reloadUnit,
};

/** The facts for starting an agent, with the announced restart if the command has stopped it. */
export interface AgentStart extends StartFacts {
  readonly restart?: PlannedRestart | undefined;
}

/**
 * Stops an agent that the command will start again.
 * @param facts - has the agent's new `servers`, which get the announcement too, in case its old ones have moved
 * @throws SETUP_FAILED
 */
export async function stopForRestart(
  installation: Installation,
  { running, servers = [] }: Pick<StartFacts, 'running'> & { readonly servers?: readonly string[] },
  host: SetupHost,
): Promise<PlannedRestart | undefined> {
  const settings = { ...installation.settings, servers: [...installation.settings.servers, ...servers] };
  const restart = running === undefined ? undefined : await announceUnlessCopy({ ...installation, settings }, host);
  await stopAgent(installation, host);
  return restart;
}

/** A cloned machine announces nothing, because it would do so with the identity of the original. */
const announceUnlessCopy = async (installation: Installation, host: SetupHost): Promise<PlannedRestart | undefined> =>
  installation.layout.role === 'server' || (await isHeldBack(installation))
    ? undefined
    : announceRestart(installation, host);

/** Starts the agent unless it runs, and waits until its region sees it. @throws SETUP_FAILED with the cause from its log */
export async function startAgent(installation: Installation, facts: AgentStart, host: SetupHost): Promise<void> {
  const { layout, settings } = installation;
  const { running, wantsStart, wantsSystemd, upgrade } = facts;
  let { restart } = facts;
  if (running !== undefined && wantsStart) {
    // A move from the background to systemd restarts the agent anyway.
    restart = await (running === 'systemd' || !wantsSystemd
      ? replaceOtherVersion(installation, running, upgrade, host)
      : announceUnlessCopy(installation, host));
  }
  await updateUnits(layout, upgrade !== undefined, host);
  await updateFirewallCapability(installation, facts, host);
  for (const step of startPlan(facts)) await STEPS[step](layout, host);
  const runner = facts.wantsSystemd ? 'systemd' : (facts.running ?? 'background');
  if (runner === 'other' && facts.hasNewCertificate)
    host.warn('Send SIGHUP to the agent, so that it reads its new certificate.');
  if (!facts.wantsStart) {
    const words = [...host.agent, `-config=${layout.config}`];
    const command = runner === 'systemd' ? `systemctl enable --now ${unitOf(layout)}` : words.map(shellWord).join(' ');
    if (facts.running === undefined)
      host.print(`The agent was not started. Repeat this command without -no-start, or run:\n  ${command}`);
    return;
  }
  if (hasNoWayBack(installation, host)) {
    host.warn(
      'This server has no state, and knows no other server. Unless one finds it, run `steppe join` with the address of one. If none is left, restore a backup.',
    );
  }
  host.print(`Waiting until the region sees the ${layout.role} ...`);
  await untilReady(installation, { ...facts, runner }, host);
  if (restart !== undefined) await reportLosses(installation, restart, host);
  // A unit may start another program, and an agent that was still starting has not told its version yet.
  if (wantsSystemd || running !== undefined) await requireOwnVersion(installation, runner, host);
  await awaitRejoin(installation, host);
  await requireClosedPorts(installation, host);
  const status = layout.role === 'server' ? answerIn(await fetchStatus(installation, facts.witness, host)) : undefined;
  if (facts.needsState === true && status?.hasLostState === true) throw failure(LOST_STATE);
  const version = facts.upgrade === undefined ? '' : `, with version ${host.version}`;
  host.print(`The ${layout.role} ${settings.name} is ready${version}.`);
  if (status?.awaitsVote === true)
    host.print(
      '  It has no vote yet. Keep the other servers running until `steppe operator raft list-peers` shows it as a voter.',
    );
  if (runner === 'systemd' && !isRemote(host))
    host.print(`  Log:  journalctl -u ${unitOf(layout)}\n  Stop: systemctl stop ${unitOf(layout)}`);
  if (runner === 'background') {
    host.print(`  Log:  ${layout.log}\n  Stop: kill $(cat ${shellWord(layout.pid)})`);
    host.print(
      `  It does not start at boot. To start it again: ${commandLine(invocationOf(layout, host), 'start')}${layout.isSystem ? ' [-systemd]' : ''}`,
    );
  }
}

function hasNoWayBack({ layout, settings }: Installation, host: SetupHost): boolean {
  const isAlone = settings.isFirst && !settings.isSingle && settings.servers.length === 0;
  return isAlone && !isPresent(layout.pendingToken) && readAgentData(layout, host).id === undefined;
}

const saysCopy = (health: string): boolean => health.includes(COPY_REFUSAL) || health.includes(SERVER_COPY_REFUSAL);

/** Whether the running agent has found another machine with its identity. */
export const isHeldBack = (installation: Installation): Promise<boolean> =>
  callAgent(ownApi(installation), '/v1/agent/health').then(
    ({ body }) => saysCopy(body),
    () => false,
  );

/** Finds out why an agent is not healthy, or why its region does not see it. A healthy client may still be unseen. */
export async function findAgentProblem(
  installation: Installation,
  witness: Endpoint | undefined,
  host: SetupHost,
): Promise<string | undefined> {
  const own = ownApi(installation);
  const health = await callAgent(own, '/v1/agent/health').catch(errorMessage);
  if (typeof health === 'string') return health;
  if (health.status !== 200)
    return tryDecodeJson(HEALTH, health.body)?.[installation.layout.role]?.message ?? health.body;
  const status = await fetchStatus(installation, witness, host);
  return status.kind === 'answered' && status.problem === '' ? undefined : status.problem;
}

function fetchStatus(installation: Installation, witness: Endpoint | undefined, host: SetupHost): Promise<StatusReply> {
  const api = witness === undefined ? ownApi(installation) : serverApi(installation, witness);
  return fetchJoinStatus(api, readAgentData(installation.layout, host).id);
}

/** Finds out why the agent reaches no server. Its health may not show that the servers refuse it. */
const findPathProblem = (installation: Installation): Promise<string | undefined> =>
  callAgent(ownApi(installation), '/v1/status/leader').then(
    (reply) => (reply.status === 200 ? undefined : reply.body),
    errorMessage,
  );

async function untilReady(
  installation: Installation,
  { runner, witness }: StartFacts & { readonly runner: Runner },
  host: SetupHost,
): Promise<void> {
  const { layout } = installation;
  const invocation = invocationOf(layout, host);
  const startedMs = host.clock.monotonic();
  let hasNotified = false;
  const fail = async (what: string): Promise<Error> =>
    failure(`The agent ${what}\n${await logExcerpt(layout, runner, host)}\nRemove the cause, and repeat this command.`);
  for (;;) {
    const problem = await findAgentProblem(installation, witness, host);
    if (problem === undefined) return;
    if (await hasEnded(layout, runner, host)) throw await fail('has stopped.');
    if (saysCopy(problem))
      throw failure(
        `This ${layout.role} is held back, because another machine runs with its identity.\n${copyRemedy(invocation)}`,
      );
    const waitedMs = host.clock.monotonic() - startedMs;
    const isSlow = waitedMs > NOTICE_AFTER_MS;
    const pathProblem = isSlow && layout.role === 'client' ? await findPathProblem(installation) : undefined;
    const reason = pathProblem ?? problem;
    if (isEvictionRefusal(reason))
      throw failure(`The servers refuse this client: ${EVICTION_REFUSAL}.\n${evictionRemedy(invocation)}`);
    if (isSlow && !hasNotified) {
      await refuseOutdatedServers(installation, `The ${layout.role} runs, but is not ready until then.`, host);
      host.print(`  Still waiting: ${printable(reason)}`);
    }
    hasNotified = isSlow;
    if (waitedMs > READY_TIMEOUT_MS) {
      const advice = `If the servers have moved, or have new keys, run \`${commandLine(invocation, 'join')}\` with a new token.`;
      throw await fail(
        `is running, but not ready after ${READY_TIMEOUT_MS / 1_000} seconds: ${printable(problem)}\n${advice}`,
      );
    }
    await sleep(host.clock, POLL_MS);
  }
}

async function hasEnded(layout: Layout, runner: Runner, host: SetupHost): Promise<boolean> {
  if (runner === 'systemd') return !(await isUnitActive(layout, host));
  return runner === 'background' && readBackgroundPid(layout) === undefined;
}

/** Returns the last lines of the log that are not routine. */
async function logExcerpt(layout: Layout, runner: Runner, host: SetupHost): Promise<string> {
  if (runner === 'other') return '';
  const log = runner === 'systemd' ? await readUnitLog(layout, host) : await readTail(layout.log);
  const all = log.split('\n').filter((line) => line.trim() !== '');
  // After a restart, the log also has the previous run, which is skipped.
  const lastRun = all.slice(all.findLastIndex((line) => line.includes('==> Caught signal: ')) + 1);
  const lines = lastRun.length > 0 ? lastRun : all;
  const notable = lines.filter(
    (line) => !/\[(?:TRACE|DEBUG|INFO)\]|^ {4}\s*\w[\w ]*[:=]/.test(line) || /waiting/.test(line),
  );
  const shown = (notable.length > 0 ? notable : lines).slice(-LOG_LINES).map((line) => `  ${printable(line)}\n`);
  return `\nFrom ${runner === 'systemd' ? `journalctl -u ${unitOf(layout)}` : layout.log}:\n${shown.join('')}`;
}

const readTail = (file: string): Promise<string> =>
  text(createReadStream(file, { start: Math.max(0, statSync(file).size - LOG_TAIL_BYTES) }));
