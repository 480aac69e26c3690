import type { JobHealth, JobListStub } from '@steppe/api';
import { client } from '../../data/client.js';
import { contains, equals } from '../../data/filter.js';
import { jobLink } from '../../data/job-link.js';
import { serviceLink } from '../service-link.js';
import { allocationItem, shortId } from './describe.js';
import type { Item } from './item.js';
import { narrow } from './narrow.js';
import { isAddressPrefix, isIdPrefix } from './rank.js';
import { EVERYWHERE, fuzzy, PAGE, type Source } from './source.js';

/** Without fuzzy search, each job with a matching task group or task takes a request. */
const MAX_JOBS_READ = 4;
/** Jobs whose health is read, best match first. Their IDs have to fit into a URL. */
const MAX_HEALTH = 26;

function commonStart(first: string, second: string): string {
  const [letters, others] = [Array.from(first), Array.from(second)];
  const end = letters.findIndex((letter, index) => letter !== others[index]);
  return end < 0 ? first : letters.slice(0, end).join('');
}

/** @returns none from servers that do not derive health */
async function fetchHealth(found: readonly JobListStub[], signal: AbortSignal): Promise<readonly JobHealth[]> {
  const ids = [...new Set(found.map(({ ID }) => ID))].slice(0, MAX_HEALTH);
  if (ids.length === 0) return [];
  // A prefix spares the server most of the filtering.
  const prefix = ids.reduce(commonStart);
  const filter = ids.map((id) => equals('ID', id)).join(' or ');
  return client.get('/v1/jobs/health', { ...EVERYWHERE, prefix, filter, per_page: 100 }, { signal }).catch(() => []);
}

export const jobs: Source = async ({ text, signal }) => {
  // The launches of a periodic job would crowd out all other jobs. Their IDs contain a slash.
  const scope = text.includes('/') ? '' : 'ParentID == "" and ';
  const found = await narrow(text, { names: ['ID', 'Name'] }, (filter) =>
    client.page('/v1/jobs', { ...EVERYWHERE, ...PAGE, brief: true, filter: `${scope}(${filter})` }, { signal }),
  );
  const healths = await fetchHealth(found, signal);
  return found.map((job): Item => {
    const health = healths.find(({ ID, Namespace }) => ID === job.ID && Namespace === job.Namespace);
    return {
      kind: 'Jobs',
      title: job.Name,
      aliases: [job.ID],
      details: [job.ID === job.Name ? '' : job.ID, job.Namespace, job.Type],
      // A job that is `running` may well be failing.
      status: health === undefined ? { text: job.Status, tone: 'neutral' } : { text: health.Status },
      isPast: job.Status === 'dead',
      href: jobLink(job),
    };
  });
};

/** @param scope - the namespace and the job; for a task, also its group */
const partOfJob = (title: string, [Namespace = '', ID = '', group]: readonly string[]): Item => ({
  kind: group === undefined ? 'Task groups' : 'Tasks',
  title,
  details: [group === undefined ? ID : `${ID}.${group}`, Namespace],
  href: jobLink({ ID, Namespace }),
});

const searchGroupsAndTasks: Source = async (query) => {
  const found = await fuzzy('jobs', query);
  if (found !== undefined) {
    return [...found.of('groups'), ...found.of('tasks')].map(({ ID, Scope = [] }) => partOfJob(ID, Scope));
  }
  const { text, signal } = query;
  const filter = `any TaskGroups as g { ${contains('g.Name', text)} or (any g.Tasks as t { ${contains('t.Name', text)} }) }`;
  const stubs = await client.get(
    '/v1/jobs',
    { ...EVERYWHERE, per_page: MAX_JOBS_READ, brief: true, filter },
    { signal },
  );
  const read = await Promise.all(
    stubs.map(async ({ ID, Namespace }) => {
      const { TaskGroups } = await client.get('/v1/job/{id}', { id: ID, namespace: Namespace }, { signal });
      return (TaskGroups ?? []).flatMap(({ Name: group, Tasks }) => [
        partOfJob(group, [Namespace, ID]),
        ...(Tasks ?? []).map(({ Name }) => partOfJob(Name, [Namespace, ID, group])),
      ]);
    }),
  );
  return read.flat();
};

const searchAllocations: Source = async ({ text, signal }) => {
  const read = (filter: string) =>
    client.page('/v1/allocations', { ...EVERYWHERE, ...PAGE, reverse: true, filter }, { signal });
  const selectors = { names: ['Name'], ids: ['ID'] };
  const newest = await narrow(text, selectors, read);
  // Newer allocations that have failed may fill the page.
  const running =
    newest.length < PAGE.per_page
      ? []
      : await narrow(text, selectors, (filter) => read(`ClientStatus == "running" and (${filter})`));
  return [...running, ...newest].map((allocation) => allocationItem(allocation, Date.now()));
};

const searchEvaluations: Source = async ({ text, signal }) => {
  if (!isIdPrefix(text)) return [];
  const found = await client.get('/v1/evaluations', { ...EVERYWHERE, ...PAGE, prefix: text.toLowerCase() }, { signal });
  return found.map(({ ID, JobID, Namespace, TriggeredBy, Status, CreateTime }) => ({
    kind: 'Evaluations',
    title: shortId(ID),
    details: [JobID ?? '', Namespace ?? '', TriggeredBy],
    ids: [ID],
    status: { text: Status },
    at: (CreateTime ?? 0) / 1e6,
    href: `/evaluations/${ID}`,
  }));
};

const searchDeployments: Source = async ({ text, signal }) => {
  if (!isIdPrefix(text)) return [];
  const found = await client.get('/v1/deployments', { ...EVERYWHERE, ...PAGE, prefix: text.toLowerCase() }, { signal });
  return found.map(({ ID, JobID, JobVersion, Namespace, Status, CreateTime }) => ({
    kind: 'Deployments',
    title: shortId(ID),
    details: [JobID, Namespace, `version ${JobVersion}`],
    ids: [ID],
    status: Status === 'running' ? { text: Status, tone: 'info' } : { text: Status },
    at: CreateTime / 1e6,
    href: `${jobLink({ ID: JobID, Namespace })}?tab=deployments`,
  }));
};

const serviceItem = (name: string, namespace: string): Item => ({
  kind: 'Services',
  title: name,
  details: [namespace],
  href: serviceLink(name, namespace),
});

const searchServices: Source = async (query) => {
  const found = await fuzzy('services', query);
  if (found === undefined) {
    const all = await query.once('services', (signal) =>
      client.get('/v1/services', { ...EVERYWHERE, healthy: false }, { signal }),
    );
    return all.flatMap(({ Namespace, Services }) =>
      Services.map(({ ServiceName }) => serviceItem(ServiceName, Namespace)),
    );
  }
  const items = found.of('services').map(({ ID, Scope = [] }) => serviceItem(ID, Scope[0] ?? ''));
  if (!found.isTruncated) return items;
  // The service with this very name may be among those that were cut off.
  const { text, signal } = query;
  const instances = await client
    .get('/v1/service/{path}', { ...EVERYWHERE, ...PAGE, path: text, healthy: false }, { signal })
    .catch(() => []);
  return [...instances.map(({ ServiceName, Namespace }) => serviceItem(ServiceName, Namespace)), ...items];
};

const searchServiceAddresses: Source = async ({ text, signal }) => {
  if (!isAddressPrefix(text)) return [];
  const Context = 'service_addresses';
  const find = (Prefix: string) => client.put('/v1/search', EVERYWHERE, { Prefix, Context }, { signal });
  const replies = [await find(text.toLowerCase())];
  // A truncated reply may lack the exact address, as when 10.0.0.12 crowds out 10.0.0.1, so that is searched
  // separately.
  if (replies[0]?.Truncations[Context] === true) replies.push(await find(`${text}:`));
  return replies
    .flatMap(({ Matches }) => Matches[Context] ?? [])
    .map((id): Item => {
      const [address = '', namespace = '', name = ''] = id.split('/');
      const ip = address.replace(/:\d+$/, '').replace(/[[\]]/g, '');
      return {
        kind: 'Services',
        title: name,
        details: [address, namespace],
        ids: [address, ip],
        href: serviceLink(name, namespace),
      };
    });
};

/** Jobs and what belongs to them. */
export const WORK_SOURCES: readonly Source[] = [
  jobs,
  searchAllocations,
  searchServices,
  searchServiceAddresses,
  searchGroupsAndTasks,
  searchEvaluations,
  searchDeployments,
];
