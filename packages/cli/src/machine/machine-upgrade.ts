import { BUILD } from '@steppe/agent-core';
import { errorMessage, type FlagTable, type FlagValues } from '@steppe/values';
import { compareVersionTexts, joinHostPort } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { describeOutdated } from '../shared/region-versions.js';
import { checkJobs } from '../upgrade/check-jobs.js';
import { renewJobs, type Renewal } from '../upgrade/renew-jobs.js';
import { describeObstacles, jobItems } from '../upgrade/report.js';
import { reportRenewal } from '../upgrade/upgrade.js';
import { listOtherVersions, sharesCa } from './cluster.js';
import { describeLoginFailure } from './destinations.js';
import { activationStep, installationSteps, runSteppe } from './install.js';
import { recordMachine, rememberDestination } from './machine-records.js';
import { planOf, runPlan, SSH_FLAGS, withMachines, type Machine, type Plan } from './machines.js';
import {
  chooseNode,
  fetchParts,
  packSteppe,
  releaseOf,
  steppeVersionOf,
  type Part,
  type Release,
} from './own-release.js';
import { missingPackages, platformOf } from './requirements.js';
import { findTargets, selectMachines } from './upgrade-targets.js';

const FLAGS = {
  ...SSH_FLAGS,
  force: { kind: 'bool', usage: 'restart even if a check fails, the region needs a server, or a newer version runs' },
  jobs: { kind: 'bool', usage: "renew Steppe's own jobs in the end, which restarts the ingress; default true" },
  'node-version': { kind: 'string', usage: 'version of Node.js, such as 24; by default each machine keeps its own' },
  timeout: { kind: 'string', value: 'duration', usage: 'time to wait until the region can spare a server; default 2m' },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

interface Upgrade {
  readonly machine: Machine;
  readonly packages: readonly string[];
  readonly release: Release;
  /** The list is filled before the first machine is changed, so that a failed download changes nothing. */
  readonly parts: Part[];
}

export const machineUpgrade = defineCommand({
  flags: FLAGS,
  takes: '[<user@host>...]',
  help: 'Installs this version of Steppe beside the running one over SSH, and runs `steppe upgrade` on one machine at a time: first the servers, with the leader last, and then the clients. Stops at the first failure, and can be repeated. Tasks keep running if their client is back within 5 minutes. It warns if a client returns too late. The default is all machines of `steppe machine list` that have a known destination, and have not left or been evicted.',
  run: async ({ flags, args, io }) => {
    if (flags.timeout !== undefined) positiveDuration('-timeout', flags.timeout);
    const targets = args.length > 0 ? { destinations: [...new Set(args)] } : await findTargets({ flags, io });
    if (targets.destinations.length === 0)
      throw new UsageError('No SSH destination of a machine is known. Name them: steppe machine upgrade USER@HOST...');
    const failures = new Map<string, string>();
    const onUnreachable = (destination: string, error: unknown): void =>
      void failures.set(destination, describeLoginFailure(error));
    return withMachines(targets.destinations, { flags, io, onUnreachable }, async (reached, questions) => {
      const { machines, missed } = selectMachines(
        targets,
        { reached, failures },
        { isForced: flags.force === true, io },
      );
      await runPlan(await planUpgrade(machines, flags, io), { flags, io }, questions);
      if (missed.length === 0)
        return flags.jobs === false || flags['dry-run'] === true
          ? 0
          : reportRenewal(await renewOwnJobs(machines, io), io);
      io.writeError(`These machines were skipped: ${missed.join(', ')}.\n`);
      return 1;
    });
  },
});

async function renewOwnJobs(machines: readonly Machine[], io: CliIo): Promise<Renewal> {
  const { caCert } = connectionOf({ flags: {}, io });
  const isConnected = machines.some(({ facts }) => sharesCa(facts, caCert));
  return isConnected ? renewJobs({ flags: {}, io }) : { obstacle: 'you are not connected to their cluster' };
}

async function planUpgrade(all: readonly Machine[], flags: Flags, io: CliIo): Promise<Plan> {
  const machines = all.filter(({ facts, destination }) => {
    // A machine without an enabled unit is skipped, because `upgrade` would bring it back after it has left.
    const isMember = (facts.server ?? facts.client) !== undefined && !facts.lacks.has('enabled-unit');
    if (!isMember)
      warnTo(io)(`Skipping ${destination}: it has no enabled systemd unit from \`steppe init\` or \`steppe join\`.`);
    return isMember;
  });
  if (machines.length === 0) throw new Error('There is no machine to upgrade.');
  const steppe = await packSteppe();
  const platforms = machines.map(({ facts }) => platformOf(facts));
  let chosen = flags['node-version'];
  const upgrades: Upgrade[] = [];
  for (const machine of await putInOrder(machines, flags, io)) {
    const { destination, facts } = machine;
    const installed = steppeVersionOf(facts.current);
    if (flags.force !== true && compareVersionTexts(installed, BUILD.steppeVersion) > 0) {
      throw new Error(
        `Nothing was changed: ${destination} has version ${installed}, and this program is ${BUILD.steppeVersion}, which may not read its data. Install ${installed} here, or roll back with -force.`,
      );
    }
    const packages = missingPackages(destination, facts, {});
    const node = await chooseNode(chosen ?? facts.node, platforms, io);
    chosen &&= node;
    upgrades.push({ machine, packages, release: releaseOf(steppe, node, platformOf(facts)), parts: [] });
  }
  const changed = upgrades.find(
    ({ machine: { facts }, release }) => facts.client && major(facts.node) !== major(release.node),
  );
  if (changed !== undefined)
    warnTo(io)(
      `Tasks get Node.js ${changed.release.node} at their next start. Deploy apps with compiled modules again after the upgrade.`,
    );
  const plans = upgrades.map((upgrade, index) => ({ ...upgrade, ...planMachineUpgrade(upgrade, index, flags, io) }));
  return { text: plans.map(({ text }) => text).join('\n'), apply: () => upgradeOneByOne(plans, flags, io) };
}

const major = (version: string): string | undefined => version.split('.')[0];

/** Orders servers before clients. The leader is the last server, so that there is only one election. */
async function putInOrder(machines: readonly Machine[], flags: Flags, io: CliIo): Promise<readonly Machine[]> {
  const { leader, older, refusal } = await askRegion(machines, io).catch((error: unknown) => {
    warnTo(io)(`The leader and the versions of other servers are unknown: ${errorMessage(error)}`);
    return { leader: '', older: [], refusal: '' };
  });
  if (refusal !== '' && flags.force !== true) throw new Error(`${refusal}Nothing was changed.`);
  const named = new Set(machines.map(({ facts: { server } }) => server && `${server.name}.${server.region}`));
  const omitted = older.filter((name) => !named.has(name));
  if (omitted.length > 0) {
    const problem = `These servers have an older version, and are not among the machines: ${omitted.join(', ')}.`;
    if (flags.force !== true && machines.some(({ facts }) => facts.server === undefined))
      throw new Error(`${problem}\nNothing was changed. Upgrade them before the clients, or name them too.`);
    warnTo(io)(problem);
  }
  const rankOf = ({ facts: { server } }: Machine): number =>
    server === undefined ? 2 : Number(joinHostPort(server.address, server.rpcPort) === leader);
  return machines.toSorted((a, b) => rankOf(a) - rankOf(b));
}

async function askRegion(
  machines: readonly Machine[],
  io: CliIo,
): Promise<{ leader: string; older: readonly string[]; refusal: string }> {
  const { caCert } = connectionOf({ flags: {}, io });
  if (!machines.some(({ facts }) => sharesCa(facts, caCert))) throw new Error('you are not connected to their cluster');
  const client = createCommandClient({ flags: {}, io });
  const older = (await listOtherVersions(client)).filter(
    ({ version }) => compareVersionTexts(version, BUILD.steppeVersion) < 0,
  );
  const region = await checkJobs(client);
  const refusal = describeOutdated(region.versions) || describeObstacles(jobItems(region).obstacles);
  return { refusal, leader: await client.get('/v1/status/leader'), older: older.map(({ name }) => name) };
}

function planMachineUpgrade(
  upgrade: Upgrade,
  index: number,
  { force = false, timeout = '2m' }: Flags,
  io: CliIo,
): Plan {
  const { machine, release } = upgrade;
  const { server, client, current } = machine.facts;
  const agents = [server && 'the server', client && 'the client'].filter(Boolean).join(' and ');
  const versions = `Steppe ${BUILD.steppeVersion} and Node.js ${release.node}`;
  const args = ['upgrade', `-force=${force}`, '-jobs=false', `-timeout=${timeout}`];
  return planOf(`${index + 1}. On ${machine.destination}, this will:`, [
    ...installationSteps(machine, upgrade, io),
    {
      text:
        current === release.name
          ? `check ${agents}, because it already has ${versions}`
          : `restart ${agents} with ${versions}`,
      run: () => runSteppe(machine, { name: release.name, args }, io),
    },
    activationStep(machine, release.name, io),
  ]);
}

async function upgradeOneByOne(plans: readonly (Upgrade & Plan)[], flags: Flags, io: CliIo): Promise<void> {
  // All downloads come first, so that a failed one does not leave the cluster with two versions.
  for (const { machine, release, parts } of plans)
    parts.push(...(await fetchParts(release, machine.facts.versions, io)));
  for (const [index, { machine, apply }] of plans.entries()) {
    io.writeOut(`==> ${machine.destination}\n`);
    try {
      await apply();
      rememberDestination(machine, io);
    } catch (error) {
      const rest = plans.slice(index + 1).map((next) => next.machine.destination);
      const untouched = rest.length > 0 ? ` These machines were not changed: ${rest.join(', ')}.` : '';
      throw new Error(
        `${errorMessage(error)}\nThe upgrade has stopped.${untouched} Remove the cause, and repeat this command.`,
        { cause: error },
      );
    }
  }
  // The records are written last, because the region may have no leader during the restarts.
  for (const { machine } of plans) await recordMachine(machine, { flags, io });
  io.writeOut(`These machines run version ${BUILD.steppeVersion}. \`steppe doctor\` names any others that do not.\n`);
}
