// Plans what becomes of the work and the data of a node that is removed: they move if it works, and are restored from
// the backups if it is lost.
import type { ApiClient, NodeListStub } from '@steppe/api';
import { describeVolume, type VolumeAddress } from '@steppe/apps/internal';
import {
  applyRestores,
  awaitUser,
  findRoom,
  moveVolumes,
  planMoves,
  planRestore,
  readNodeWork,
  readStoredSecrets,
  successorOf,
  takesWork,
  type Move,
  type NodeWork,
  type TransferSession,
} from '@steppe/operations/backups/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { describeRestore } from '../backups/backups-restore.js';
import { listOwnBackups } from '../backups/fetch-backup.js';
import { withTransfers } from '../backups/transfer-session.js';
import type { CliIo } from '../shared/cli-io.js';
import { backupsStep, isBuiltIn, readPinnedJobs, serviceSteps, type PinnedJobs } from './built-in-jobs.js';
import type { Step } from './machines.js';

interface Request {
  readonly client: ApiClient;
  readonly io: CliIo;
  readonly nodeId: string;
  /** The name or the ID of the node that gets the volumes and the ingress. */
  readonly to?: string | undefined;
  /** Whether to go on although something cannot move. */
  readonly force?: boolean | undefined;
  /** Leaves out the backups of a lost node that began after this time. */
  readonly untilMs?: number | undefined;
  /** The nodes that are known to be lost, whatever their status. */
  readonly lostIds?: readonly string[];
}

type Steps = readonly (Step | false)[];

export interface Succession {
  /** These steps precede the drain. */
  readonly before: Steps;
  /** These steps follow the eviction. */
  readonly after: Steps;
  readonly hasVolumes: boolean;
  /** Each item completes the sentence "The cluster loses …". */
  readonly losses: readonly string[];
}

const FORCE = 'To remove the machine anyway, and leave behind what cannot move, pass -force.';

/** @throws if a service or a volume that is in use cannot move */
export async function planMove(request: Request): Promise<Succession> {
  const { client, io, force = false } = request;
  const { work, pinned, candidates, others } = await survey(request);
  const feasible = new Map<NodeListStub, readonly Move[]>();
  for (const node of candidates) {
    const moves = await planMoves(client, work, node);
    if (moves !== undefined) feasible.set(node, moves);
  }
  const needsHeir = work.volumes.length + work.demands.length > 0 || (pinned.ingress ?? pinned.watcher) !== undefined;
  const found =
    feasible.size === 0 && candidates.length > 0
      ? 'Every other node has files of its own in a volume with the name of one that would move.'
      : await findRoom(client, work.demands, [...feasible.keys()]);
  const stuck = work.fixed.find(
    ({ name, isInUse }) => isInUse && !others.some(({ HostVolumes }) => HostVolumes?.[name]),
  );
  if (!force && needsHeir && typeof found === 'string')
    throw new Error(
      `Nothing was changed, because its work cannot move:\n${found}\nAdd a machine with \`steppe machine add\`, or stop the jobs. ${FORCE}`,
    );
  if (!force && stuck !== undefined)
    throw new Error(
      `Nothing was changed, because several namespaces write to ${describeVolume(stuck)}, and no other node has it. ${FORCE}`,
    );
  // Data moves even if there is no room to run its jobs.
  const heir = typeof found === 'string' ? [...feasible.keys()][0] : found;
  const moves = (heir && feasible.get(heir)) ?? [];
  const left = [...(heir === undefined ? work.volumes.map(({ volume }) => volume) : []), ...work.fixed];
  const run = (): Promise<void> =>
    withTransfers({ flags: {}, io }, async (session) => {
      const volumes = await moveVolumes(session, moves, heir?.ID ?? '');
      if (typeof found !== 'string') await awaitUsers(session, volumes, work, io);
    });
  const names = moves.map(({ from }) => `\n      ${describeVolume(from)}`).join('');
  return {
    before: [
      ...(heir === undefined ? [] : serviceSteps(pinned, heir, io)),
      moves.length > 0 && {
        text: `copy these volumes to ${oneLine(heir?.Name ?? '')}, stop their jobs, copy the last changes, and start the jobs there:${names}`,
        run,
      },
    ],
    after: [backupsStep(pinned, io)],
    hasVolumes: work.volumes.length > 0,
    losses: [
      ...left.map((volume) => `${describeVolume(volume)}, whose files stay on the machine`),
      ...(heir === undefined && pinned.ingress ? ['the ingress, and so all domains'] : []),
    ],
  };
}

export async function planRecovery(request: Request): Promise<Succession> {
  const { client, io, force = false, untilMs = Infinity } = request;
  const { work, pinned, candidates, others } = await survey(request);
  const repository = work.volumes.length === 0 ? undefined : (await readStoredSecrets(client))?.repository;
  const opened = await (repository &&
    listOwnBackups(repository, client, io).catch((error: unknown) => {
      if (!force) throw new Error(`Nothing was changed. ${errorMessage(error)}\n${FORCE}`, { cause: error });
    }));
  const wanted = work.volumes.map((each) => {
    const { volume, namespace, jobs } = each;
    const line = [...(volume.id === '' ? [] : [volume]), ...[successorOf(work, each) ?? []].flat()];
    return { ...volume, namespace, line, sources: [volume], jobs };
  });
  const backups = opened?.listing.backups.filter(({ timeMs }) => timeMs <= untilMs) ?? [];
  const { restores, unsaved, refusal } = planRestore(
    wanted,
    { backups, unreadable: opened?.listing.unreadable ?? [], nodes: others },
    'latest',
  );
  if (!force && refusal !== undefined) throw new Error(`${refusal} ${FORCE}`);
  const isFree = (node: NodeListStub): boolean =>
    restores.every(({ wanted: { name }, volume }) => (volume ? volume.nodeId === node.ID : !node.HostVolumes?.[name]));
  const usable = candidates.filter(isFree);
  const found = await findRoom(
    client,
    work.demands.filter(({ followsVolumes }) => followsVolumes),
    usable,
  );
  // Nothing can be kept running, so the data is restored even where there is no room for its jobs.
  const heir = typeof found === 'string' ? usable[0] : found;
  const losses = [...unsaved, ...work.fixed].map((volume) => `${describeVolume(volume)}, which is not restored`);
  if (heir === undefined || opened === undefined) {
    if (!force && restores.length > 0)
      throw new Error(
        `Nothing was changed, because no node can take its volumes. Add one with \`steppe machine add\`. ${FORCE}`,
      );
    losses.push(...restores.map((each) => `${describeVolume(each.wanted)}, until \`steppe backups restore\``));
    if (heir === undefined && pinned.ingress) losses.push('the ingress, until `steppe ingress enable -node=NODE`');
  }
  const run = (): Promise<void> =>
    withTransfers({ flags: {}, io }, async (session) => {
      if (opened === undefined || heir === undefined) return;
      // A successor that is in service was filled by an earlier run, and may have newer data by now.
      const open = restores.filter(({ volume }) => !(volume && heir.HostVolumes?.[volume.name]?.ID === volume.id));
      const volumes = await applyRestores(session, opened.restic.with({ signal: session.signal }), open, heir.ID);
      if (typeof found !== 'string') await awaitUsers(session, volumes, work, io);
    });
  const canRestore = heir !== undefined && restores.length > 0;
  return {
    before: [],
    hasVolumes: work.volumes.length > 0,
    after: [
      canRestore && { text: restores.map((each) => describeRestore(each, heir)).join('\n  - '), run },
      ...(heir === undefined ? [] : serviceSteps(pinned, heir, io)),
      backupsStep(pinned, io),
    ],
    losses: [...losses, ...(canRestore ? ['what was written to the restored volumes after their backups'] : [])],
  };
}

interface Survey {
  readonly work: NodeWork;
  readonly pinned: PinnedJobs;
  readonly others: readonly NodeListStub[];
  /** The nodes that could take over, the one with the most memory first. */
  readonly candidates: readonly NodeListStub[];
}

async function survey({ client, nodeId, to, lostIds = [] }: Request): Promise<Survey> {
  const nodes = await client.get('/v1/nodes', { resources: true });
  const others = nodes.filter(({ ID }) => ID !== nodeId && !lostIds.includes(ID));
  const memoryOf = ({ NodeResources }: NodeListStub): number => NodeResources?.Memory.MemoryMB ?? 0;
  const candidates = others
    .filter(
      (node) => takesWork(node) && (to === undefined || node.Name === to || (to !== '' && node.ID.startsWith(to))),
    )
    .toSorted((a, b) => memoryOf(b) - memoryOf(a));
  if (to !== undefined && candidates.length !== 1)
    throw new Error(
      `-to must name one other node that is ready and eligible, and ${goQuote(to)} does not; see \`steppe node status\`.`,
    );
  const work = await readNodeWork(client, { nodeId, node: nodes.find(({ ID }) => ID === nodeId) }, isBuiltIn);
  return { work, others, candidates, pinned: await readPinnedJobs(client, nodeId) };
}

async function awaitUsers(
  session: TransferSession,
  all: readonly VolumeAddress[],
  work: NodeWork,
  io: CliIo,
): Promise<void> {
  const used = all.filter(({ name }) => work.volumes.some(({ volume, isInUse }) => isInUse && volume.name === name));
  if (used.length > 0) io.writeOut('Waiting for the jobs to start\n');
  for (const volume of used) await awaitUser(session, volume);
}
