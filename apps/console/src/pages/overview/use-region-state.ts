import type { JobCount, Page } from '@steppe/api';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { refreshAll, type Live } from '../../data/live-query.js';
import { homeRegion, region } from '../../data/region.js';
import { token } from '../../data/session.js';
import { hasAcl } from '../../data/use-allowed.js';
import { useLive, useWatch } from '../../data/use-live.js';
import { useMembers } from '../../data/use-members.js';
import { useOutage } from '../../data/use-outage.js';
import { jobProblem, NOT_LAUNCHED, TROUBLED } from './job-problems.js';
import { LOST_NODES, nodeProblem, TROUBLED_NODES, type NodeDetails } from './node-problems.js';
import { MAX_SHOWN, shownOf, toneOfProblem, worstFirst, type Kind, type Problem } from './problem.js';
import { serverProblems, serversOf } from './server-problems.js';
import { verdictOf, type Verdict } from './verdict.js';

/** The worst problems of one kind. */
interface Found {
  readonly problems: readonly Problem[];
  readonly isComplete: boolean;
}

type Change = { readonly index?: number; readonly wait?: string };
type Read = (change: Change, signal: AbortSignal) => Promise<Page<Found>>;

const PAGE_SIZE = 50;

export type Counts = readonly JobCount[];

export interface RegionState {
  readonly verdict: Verdict;
  /** All that were read, and those of them that get a row. */
  readonly problems: readonly Problem[];
  readonly shown: readonly Problem[];
  /** How many problems there are. */
  readonly totals: Readonly<Record<Kind, number>>;
  readonly counts: Readonly<Record<Kind, Live<Counts>>>;
  readonly failureTolerance: number | undefined;
  readonly hasOutage: boolean;
}

/** Whether nothing is hidden from the user. Lists silently omit the namespaces that a client token does not allow. */
function useSeesAll(): boolean | undefined {
  const secret = token();
  const [answer, setAnswer] = useState<readonly [secret: string, isManagement: boolean]>();
  const isKnown = answer?.[0] === secret;
  // The type of a token never changes, so it is read only until it is known.
  const own = useLive(hasAcl && secret !== '' && !isKnown ? '/v1/acl/token/self' : undefined);
  useEffect(() => {
    if (own.value !== undefined) setAnswer([secret, own.value.Type === 'management']);
  }, [own.value]);
  if (!hasAcl || secret === '') return !hasAcl;
  if (isKnown) return answer[1];
  return own.problem === undefined ? undefined : false;
}

/** @returns `undefined` if the list is incomplete and nothing has counted the rest */
function totalOf(
  found: Found | undefined,
  counts: Counts | undefined,
  statuses: readonly string[],
): number | undefined {
  if (found === undefined || found.isComplete) return found?.problems.length ?? 0;
  const troubled = counts?.filter(({ Status }) => statuses.includes(Status));
  return troubled && Math.max(found.problems.length, sumOf(troubled));
}

export const sumOf = (counts: Counts): number => counts.reduce((sum, { Count }) => sum + Count, 0);

const countsOf = (statuses: readonly string[]): Counts =>
  [...new Set(statuses)].map((Status) => ({ Status, Count: statuses.filter((each) => each === Status).length }));

/** In a region that changes faster than this, the usual polls suffice. */
const CATCH_UP_MS = 300;
const TROUBLED_CONDITIONS = ['down', 'disconnected', 'draining', 'unhealthy', 'ineligible'];

/** The data that the verdict of the overview is based on. */
export function useRegionState(): RegionState {
  const jobs = useWatch('job problems', readJobProblems);
  const nodes = useWatch('node problems', useMemo(nodeProblemReader, []));
  const jobCounts = useLive('/v1/jobs/counts', { namespace: '*', by: 'health' });
  const nodeCounts = useLive('/v1/nodes/counts');
  const autopilot = useLive('/v1/operator/autopilot/health');
  const members = useMembers();
  const isHome = region === '' || region === homeRegion;
  const agent = useLive(isHome ? '/v1/agent/health' : undefined);
  const hasOutage = useOutage() !== undefined;
  const seesAll = useSeesAll();

  const servers = { autopilot: autopilot.value, members: members.value, agent: agent.value };
  const ofServers = serverProblems(servers);
  const [ofJobs, ofNodes] = [jobs.value?.problems ?? [], nodes.value?.problems ?? []];
  const problems = [...ofServers, ...ofNodes, ...ofJobs];
  const shown = shownOf(problems);
  const jobTotal = totalOf(jobs.value, jobCounts.value, TROUBLED);
  const nodeTotal = totalOf(nodes.value, nodeCounts.value, TROUBLED_CONDITIONS);
  const totals = { job: jobTotal ?? ofJobs.length, node: nodeTotal ?? ofNodes.length, server: ofServers.length };
  // Some sources are polled, and would contradict the others for seconds.
  const counted = JSON.stringify([totals, jobCounts.value, nodeCounts.value]);
  useEffect(() => {
    const timer = setTimeout(refreshAll, CATCH_UP_MS);
    return () => clearTimeout(timer);
  }, [counted]);
  // Only servers know the members of the gossip pool.
  const serverSources = [autopilot, ...(members.status === 501 ? [] : [members]), ...(isHome ? [agent] : [])];
  const verdict = verdictOf({
    sources: [
      { ...jobs, kind: 'job' },
      { ...nodes, kind: 'node' },
      { ...nodeCounts, kind: 'node' },
      ...serverSources.map((live) => ({ ...live, kind: 'server' }) as const),
    ],
    totals,
    isAtLeast: jobTotal === undefined || nodeTotal === undefined,
    worst: shown[0] && toneOfProblem(shown[0]),
    hasOutage,
    seesAll,
    hasNoNodes: nodeCounts.value?.length === 0,
  });
  const source = autopilot.status === 403 ? members : autopilot;
  const isKnown = source.value !== undefined || (source.problem !== undefined && (members.value?.length ?? 0) > 0);
  const server = { ...source, value: isKnown ? countsOf(serversOf(servers).map(({ status }) => status)) : undefined };
  return {
    verdict,
    problems,
    shown,
    totals,
    counts: { job: jobCounts, node: nodeCounts, server },
    failureTolerance: hasOutage || autopilot.problem !== undefined ? undefined : autopilot.value?.FailureTolerance,
    hasOutage,
  };
}

/** Lists are in the order of their IDs, so the worst may be beyond the first page. Then they are read by themselves. */
async function withWorst<T>(
  page: Page<readonly T[]>,
  reads: readonly (() => Promise<readonly T[]>)[],
): Promise<readonly T[]> {
  const worst = page.nextToken === undefined ? [] : await Promise.all(reads.map((read) => read()));
  return [...worst.flat(), ...page.value];
}

const foundIn = (page: Page, problems: readonly Problem[]): Page<Found> => ({
  ...page,
  value: { problems, isComplete: page.nextToken === undefined },
});

const distinct = (problems: readonly Problem[]): readonly Problem[] => [
  ...new Map(problems.map((each) => [each.key, each])).values(),
];

const readJobProblems: Read = async (change, signal) => {
  const all = { namespace: '*', filter: NOT_LAUNCHED };
  const query = { ...all, ...change, status: TROUBLED.join(), per_page: PAGE_SIZE };
  const page = await client.page('/v1/jobs/health', query, { signal });
  const only = (status: string) => () =>
    client.get('/v1/jobs/health', { ...all, status, per_page: MAX_SHOWN }, { signal });
  const jobs = await withWorst(page, [only('failing'), only('blocked')]);
  return foundIn(page, distinct(jobs.flatMap((job) => jobProblem(job) ?? [])));
};

/** The list lacks deadlines and times, so the nodes that may get a row are read too, once for each of their changes. */
function nodeProblemReader(): Read {
  let known = new Map<string, NodeDetails | undefined>();
  return async (change, signal) => {
    const page = await client.page('/v1/nodes', { ...change, filter: TROUBLED_NODES, per_page: PAGE_SIZE }, { signal });
    const lost = () => client.get('/v1/nodes', { filter: LOST_NODES, per_page: MAX_SHOWN }, { signal });
    const nodes = new Map((await withWorst(page, [lost])).map((node) => [node.ID, node]));
    const problems = worstFirst([...nodes.values()].flatMap((node) => nodeProblem(node) ?? []));
    const details = new Map<string, NodeDetails | undefined>();
    const detailed = problems.slice(0, MAX_SHOWN).map(async (problem) => {
      const node = nodes.get(problem.key);
      if (node === undefined) return problem;
      const version = `${node.ID} ${node.ModifyIndex}`;
      const read = () => client.get('/v1/node/{id}', { id: node.ID }, { signal }).catch(() => undefined);
      details.set(version, known.get(version) ?? (await read()));
      return nodeProblem(node, details.get(version)) ?? problem;
    });
    const first = await Promise.all(detailed);
    signal.throwIfAborted();
    known = details;
    return foundIn(page, [...first, ...problems.slice(MAX_SHOWN)]);
  };
}
