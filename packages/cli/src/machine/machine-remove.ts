import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { readDrainWarnings, unlessMissing } from '@steppe/api/internal';
import { isUuid } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { retry, withDeadline } from '@steppe/runtime/internal';
import { savedConnection } from '@steppe/setup';
import { addressesOf as urlsOf, forgetMachine, preferServer } from '@steppe/setup/internal';
import { errorMessage, goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { isSshDestination, oneLine, unbracketHost, withErrorPrefix } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { connectionOf, createCommandClient, defineCommand, isAddressGiven, UsageError } from '../shared/command.js';
import { requireArgument } from '../shared/require-argument.js';
import { readPinnedJobs } from './built-in-jobs.js';
import {
  chooseDestination,
  describeLoginFailure,
  hostOf,
  leadsTo,
  readOwnDestinations,
  resolveDestination,
  type Workstation,
} from './destinations.js';
import { addressesOf, agentsOf, isUp, readInventory, unlistedAgent, type RegionMachine } from './inventory.js';
import { machineTable } from './machine-list.js';
import { planOf, runPlan, SSH_FLAGS, withMachines, type Plan, type Step } from './machines.js';
import { checkAccess, checkQuorum, type Access } from './removal-rules.js';
import { removalSteps } from './removal-steps.js';
import { planMove, planRecovery } from './succession.js';

const FLAGS = {
  ...SSH_FLAGS,
  to: { kind: 'string', value: 'node', usage: 'node that gets the volumes and the ingress; default one with room' },
  force: { kind: 'bool', usage: 'remove the machine even if services or volumes cannot move, or cannot be restored' },
  yes: { kind: 'bool', usage: 'do not ask for confirmation, even if data is lost' },
} as const satisfies FlagTable;

interface Context extends Workstation {
  readonly flags: FlagValues<typeof FLAGS>;
  readonly client: ApiClient;
  /** Set if the machine is known to be lost, so that SSH is not tried. Later backups than `untilMs` are left out. */
  readonly lost?: { readonly untilMs: number | undefined; readonly lostIds: readonly string[] };
}

const SHORT_ID_LENGTH = 8;
const CONNECT_SECONDS = 30;
const CONNECT_SECONDS_IF_DOWN = 5;
const PROBE_TIMEOUT_MS = 15_000;
const ERASE_COMMAND = '`steppe leave -force -delete-data`';

export const machineRemove = defineCommand({
  flags: FLAGS,
  takes: '<name, id, address or user@host>',
  help: 'Takes a machine out of the cluster for good. It moves its volumes with their current data, and the ingress, to another node, drains and evicts its node, removes its server without losing the quorum, and stops its agents over SSH. It refuses if a service could run nowhere else. For a machine that is lost, it restores the volumes from their backups, which needs restic. It deletes no data. Needs a management token, and can be repeated.',
  hasOwnAdvice: true,
  run: async ({ flags, args, io }) => {
    const given = requireArgument(args, '<machine>');
    if (args.length > 1) throw new UsageError('This command removes one machine at a time');
    await removeMachine(given, { flags, io, client: createCommandClient({ flags: {}, io }) });
    return 0;
  },
});

export async function removeMachine(given: string, context: Context): Promise<void> {
  const { flags, io, client } = context;
  const inventory = await withErrorPrefix('Nothing was changed, because the machines cannot be read: ', async () => {
    await requireManagement(client);
    return readInventory({ flags: {}, io });
  });
  const { target: listed, destination } = await findMachine(given, inventory, context);
  const target = await checkConnection(listed, client);
  const warnings = target.server === undefined ? [] : checkQuorum(target.server, inventory);
  // ssh uses the first value of an option, so the user's options come first.
  const timeout = `ConnectTimeout=${agentsOf(target).some(isUp) ? CONNECT_SECONDS : CONNECT_SECONDS_IF_DOWN}`;
  const ssh = { ...flags, 'ssh-option': [...(flags['ssh-option'] ?? []), timeout] };
  const destinations = destination === undefined || context.lost ? [] : [destination];
  let problem = context.lost ? 'It is lost.' : 'No SSH destination of it is known.';
  const onUnreachable = (_: string, error: unknown): void => void (problem = describeLoginFailure(error));
  await withMachines(destinations, { flags: ssh, io, onUnreachable }, async ([machine], questions) => {
    const access = machine === undefined ? problem : checkAccess(machine, target);
    await runPlan(await planRemoval({ target, access, warnings }, context), context, questions);
  });
}

/** Requires a management token, because other tokens do not see all volumes and voters. */
async function requireManagement(client: ApiClient): Promise<void> {
  await client.get('/v1/operator/raft/configuration').catch((error: unknown) => {
    if (!(error instanceof UnexpectedResponse)) throw error;
    const advice =
      error.status === 403
        ? 'This command needs a management token.'
        : 'It needs a quorum of the servers. `steppe doctor` says how to restore one.';
    throw new Error(`${error.message}\n${advice}`, { cause: error });
  });
}

async function findMachine(
  given: string,
  inventory: readonly RegionMachine[],
  context: Context,
): Promise<{ readonly target: RegionMachine; readonly destination: string | undefined }> {
  const named = inventory.filter(
    (machine) =>
      addressesOf(machine).includes(unbracketHost(given)) ||
      machine.record?.Destination === given ||
      agentsOf(machine).some(
        ({ id, name }) => name === given || (given.length >= SHORT_ID_LENGTH && id.startsWith(given)),
      ),
  );
  const typed = named.length === 0 && isSshDestination(given) ? await resolveDestination(given, context) : undefined;
  const isReached = (machine: RegionMachine): boolean =>
    typed !== undefined && (leadsTo(typed, machine) || addressesOf(machine).includes(hostOf(typed.login)));
  const matches = [...named, ...inventory.filter(isReached)];
  const [target] = matches;
  // The region lists no evicted node that was set up by hand, but the recovery of its data may be unfinished.
  if (target === undefined && isUuid(given) && (await hasRemains(given, context.client))) {
    const client = unlistedAgent(given, given, 'evicted');
    return { target: { name: given, server: undefined, client, record: undefined }, destination: undefined };
  }
  if (target === undefined)
    throw new Error(`The region has no machine ${goQuote(given)}. \`steppe machine list\` shows those that it has.`);
  if (matches.length > 1)
    throw new Error(`${goQuote(given)} matches several machines. Pass the ID of one.\n\n${machineTable(matches)}`);
  const destination = typed?.given ?? (await chooseDestination(target, await readOwnDestinations(context), context));
  return { target, destination };
}

const hasRemains = async (nodeId: string, client: ApiClient): Promise<boolean> =>
  (await client.get('/v1/volumes', { type: 'host', namespace: '*', node_id: nodeId })).length > 0 ||
  Object.values(await readPinnedJobs(client, nodeId)).some(Boolean);

/**
 * Marks the machine's node as down if it is connected to no server. A lost node stays ready until it misses its
 * heartbeat, but cannot be drained. The check is retried, because a node whose server has stopped reconnects within
 * seconds.
 */
async function checkConnection(target: RegionMachine, client: ApiClient): Promise<RegionMachine> {
  const node = target.client;
  if (node === undefined || !isUp(node) || node.state === 'initializing') return target;
  const disconnected = new Error('the node is connected to no server');
  const backoff = { baseMs: 1_000, maxMs: 2_000 };
  try {
    await retry({ clock: new SystemClock(), backoff, maxAttempts: 4 }, async () => {
      if ((await client.get('/v1/join/status/{id}', { id: node.id })).Problem !== '') throw disconnected;
    });
    return target;
  } catch (error) {
    if (error !== disconnected) throw error;
    return { ...target, client: { ...node, state: 'down' } };
  }
}

async function planRemoval(
  { target, access, warnings }: { target: RegionMachine; access: Access; warnings: readonly string[] },
  context: Context,
): Promise<Plan> {
  const { flags, io, client } = context;
  const { name, server, client: node } = target;
  if (typeof access === 'string' && server !== undefined && isUp(server)) {
    throw new Error(
      `Nothing was changed, because the server ${name} is listed as alive, and would join again. ${access}\nPass a destination that works, as USER@HOST, or run \`steppe leave\` on it first. If it has just been lost, repeat this command in a minute.`,
    );
  }
  const machine = typeof access === 'string' ? undefined : access;
  const works = node !== undefined && isUp(node);
  const request = node && { ...flags, ...context.lost, client, io, nodeId: node.id };
  const none = { before: [], after: [], losses: [], hasVolumes: false };
  const succession = request === undefined ? none : await (works ? planMove : planRecovery)(request);
  const { losses } = succession;
  // A backup is older than the data on a machine that answers.
  if (!works && node?.state !== 'evicted' && machine !== undefined && succession.hasVolumes && flags.force !== true)
    throw new Error(
      `Nothing was changed, because ${name} answers over SSH, and has volumes with newer data than their backups. Run \`steppe start\` on it, and repeat this command, so that they move. To give that data up, pass -force.`,
    );
  const steps = [...(await connectionSteps(target, io)), ...removalSteps({ target, machine, succession, client, io })];
  // The warnings of a drain about volumes and the ingress do not apply, because those move first.
  const outages = works ? await readDrainWarnings(client, node.id, { movesData: true }).catch(() => []) : [];
  for (const warning of [...warnings, ...outages]) warnTo(io)(oneLine(warning));
  const plan = planOf(`To remove ${oneLine(name)}, this will:`, steps);
  const text = [
    plan.text,
    losses.length > 0 && ['The cluster loses:', ...losses.map(oneLine)].join('\n  - '),
    typeof access === 'string' && `Nothing is done on the machine itself. ${access}`,
  ]
    .filter(Boolean)
    .join('\n');
  const apply = async (): Promise<void> => {
    if (losses.length > 0 && io.isInputTerminal !== true && flags.yes !== true)
      throw new Error('Nothing was changed. To accept these losses without a terminal, pass -yes.');
    await plan.apply().catch((error: unknown) => {
      const command = `steppe machine remove ${node?.id ?? name}`;
      throw new Error(`${errorMessage(error)}\n${name} is not removed yet. To go on, run \`${command}\`.`, {
        cause: error,
      });
    });
    for (const own of await readOwnDestinations(context))
      if (leadsTo(own, target) || own.given === machine?.destination) forgetMachine(own.given, io.environment);
    io.writeOut(`${(await describeLeftovers(target, machine !== undefined, client)).join('\n')}\n`);
  };
  return { text, apply };
}

async function describeLeftovers(
  { name, server, client: node }: RegionMachine,
  isStopped: boolean,
  client: ApiClient,
): Promise<readonly string[]> {
  const mayReturn =
    server !== undefined && !isStopped && (await unlessMissing(client.get('/v1/steppe/machines'))) === undefined;
  return [
    `${name} is removed.`,
    isStopped
      ? `Its data is still on its disk. ${ERASE_COMMAND} there deletes it, after which the machine can be added again.`
      : `If it still runs or returns, ${node === undefined ? 'its agent keeps' : 'its agents and tasks keep'} running. ${ERASE_COMMAND} there stops that and deletes its data, after which the machine can be added again.`,
    mayReturn && 'Until then, keep it off: servers of this version let a removed server join again.',
    server !== undefined &&
      "Its disk still holds the key of the region's CA, and the state with all secrets. Unless you erase it, run `steppe tls ca rotate`, and replace tokens and secrets.",
  ].filter((line) => line !== false);
}

/**
 * Plans to move the saved connection from the removed machine to another server that this workstation reaches.
 * @throws if the machine is the only such server
 */
async function connectionSteps(target: RegionMachine, io: CliIo): Promise<readonly Step[]> {
  const source = { flags: {}, io };
  const hosts = new Set([...addressesOf(target), hostOf(target.record?.Login ?? '')]);
  const isTargetUrl = (url: string): boolean => hosts.has(unbracketHost(new URL(url).hostname));
  const { address } = connectionOf(source);
  if (target.server === undefined || !isTargetUrl(address)) return [];
  const saved = isAddressGiven(source) ? undefined : savedConnection(io.environment);
  const others = (saved === undefined ? [] : urlsOf(saved)).filter((url) => !isTargetUrl(url));
  const probe = (url: string, signal: AbortSignal): Promise<string> =>
    createCommandClient({ flags: { address: url }, io })
      .get('/v1/status/peers', {}, { signal })
      .then(() => url);
  const end = new AbortController();
  const next = await withDeadline(
    { clock: new SystemClock(), timeoutMs: PROBE_TIMEOUT_MS, signals: [end.signal] },
    (signal) => Promise.any(others.map((url) => probe(url, signal))).finally(() => end.abort()),
  ).catch(() => undefined);
  if (next === undefined && isUp(target.server)) {
    throw new Error(
      `Nothing was changed, because you reach the cluster only through ${target.name}, at ${address}. Connect to another server first.`,
    );
  }
  if (next === undefined) return [];
  if (io.environment['STEPPE_CONNECTION']) {
    warnTo(io)(`STEPPE_CONNECTION prefers ${address}. Export the connection again afterwards.`);
    return [];
  }
  const run = async (): Promise<void> => preferServer(next, io.environment);
  return [{ text: `change the address of the saved connection to ${next}`, run }];
}
