import type { JobCount } from '@steppe/api';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { refreshAll } from '../../data/live-query.js';
import { homeRegion, region } from '../../data/region.js';
import { token } from '../../data/session.js';
import { hasAcl } from '../../data/use-allowed.js';
import type { Live } from '../../data/live-query.js';
import { useLive, useWatch } from '../../data/use-live.js';
import { useMembers } from '../../data/use-members.js';
import { useOutage } from '../../data/use-outage.js';
import { TROUBLED } from './job-problems.js';
import type { Kind, Problem } from './problem.js';
import { shownOf, toneOfProblem } from './problem.js';
import type { Found } from './read-problems.js';
import { nodeProblemReader, readJobProblems } from './read-problems.js';
import { serverProblems, serversOf } from './server-problems.js';
import type { Verdict } from './verdict.js';
import { verdictOf } from './verdict.js';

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
      // Servers of earlier releases do not count nodes.
      ...(nodeCounts.status === 404 ? [] : [{ ...nodeCounts, kind: 'node' } as const]),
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
