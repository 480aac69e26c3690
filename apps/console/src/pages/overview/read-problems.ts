import type { Page } from '@steppe/api';
import { client } from '../../data/client.js';
import { jobProblem, NOT_LAUNCHED, TROUBLED } from './job-problems.js';
import type { NodeDetails } from './node-problems.js';
import { LOST_NODES, nodeProblem, TROUBLED_NODES } from './node-problems.js';
import type { Problem } from './problem.js';
import { MAX_SHOWN, worstFirst } from './problem.js';

/** The worst problems of one kind. */
export interface Found {
  readonly problems: readonly Problem[];
  readonly isComplete: boolean;
}

type Change = { readonly index?: number; readonly wait?: string };
type Read = (change: Change, signal: AbortSignal) => Promise<Page<Found>>;

const PAGE_SIZE = 50;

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

export const readJobProblems: Read = async (change, signal) => {
  const all = { namespace: '*', filter: NOT_LAUNCHED };
  const query = { ...all, ...change, status: TROUBLED.join(), per_page: PAGE_SIZE };
  const page = await client.page('/v1/jobs/health', query, { signal });
  const only = (status: string) => () =>
    client.get('/v1/jobs/health', { ...all, status, per_page: MAX_SHOWN }, { signal });
  const jobs = await withWorst(page, [only('failing'), only('blocked')]);
  return foundIn(page, distinct(jobs.flatMap((job) => jobProblem(job) ?? [])));
};

/** The list lacks deadlines and times, so the nodes that may get a row are read too, once for each of their changes. */
export function nodeProblemReader(): Read {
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
