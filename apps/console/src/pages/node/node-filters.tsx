import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { all, contains, equals } from '../../data/filter.js';
import { Choice } from '../../parts/choice.js';
import { UsageKey } from '../../parts/usage/usage-bar.js';
import { NODE_STATUSES, statusFilter } from './node-status.js';

/** The filter expression for the nodes that the address selects; empty for all. */
export function useNodeFilter(): string {
  const [{ name = '', status = '', pool = '', datacenter = '' }] = useQuery();
  return all(
    name === '' ? undefined : contains('Name', name),
    status === '' ? undefined : statusFilter(status),
    pool === '' ? undefined : equals('NodePool', pool),
    datacenter === '' ? undefined : equals('Datacenter', datacenter),
  );
}

interface NodeFiltersProps {
  /** The datacenters of the nodes that are shown. The API has no list of all datacenters. */
  readonly datacenters: readonly string[];
}

/** The filters above a list of nodes. They are in the address. */
export function NodeFilters({ datacenters }: NodeFiltersProps) {
  const [query, change] = useQuery();
  const pools = useLive('/v1/node/pools');
  const set = (key: string, value: string): void => change({ [key]: value, from: '' }, { replace: true });
  const choice = (name: string, key: string, options: readonly string[]) => {
    const chosen = query[key] ?? '';
    const offered = [...new Set([...options, chosen])].filter((option) => option !== '');
    return <Choice name={name} options={offered} chosen={chosen} choose={(value) => set(key, value)} />;
  };
  // The built-in pool `all` has no nodes of its own.
  const poolNames = (pools.value ?? []).map(({ Name }) => Name).filter((name) => name !== 'all');
  return (
    <form class="filters node-filters" onSubmit={(event) => event.preventDefault()}>
      <label>
        Name{' '}
        <input
          type="search"
          value={query['name'] ?? ''}
          onInput={({ currentTarget }) => set('name', currentTarget.value)}
        />
      </label>
      {choice('Status', 'status', NODE_STATUSES)}
      {choice('Pool', 'pool', poolNames)}
      {choice('Datacenter', 'datacenter', datacenters.toSorted())}
      <UsageKey />
    </form>
  );
}
