import { useState } from 'preact/hooks';
import { contains } from '../../data/filter.js';
import { region } from '../../data/region.js';
import { useLive } from '../../data/use-live.js';
import { useMembers } from '../../data/use-members.js';

/** A larger region gets a search field. */
const MAX_NODES = 200;

interface AgentChoiceProps {
  /** `server:NAME`, `node:ID`, or empty for the default. */
  readonly chosen: string;
  readonly choose: (agent: string) => void;
}

/** A menu of the region's servers and nodes. */
export function AgentChoice({ chosen, choose }: AgentChoiceProps) {
  const members = useMembers();
  const [search, setSearch] = useState('');
  const filter = search === '' ? {} : { filter: contains('Name', search) };
  const { value: listed = [], nextToken } = useLive('/v1/nodes', { per_page: MAX_NODES, ...filter });
  const servers = (members.value ?? []).map(({ Name }) => [`server:${Name}`, Name] as const);
  const nodes = listed.map(({ ID, Name }) => [`node:${ID}`, Name] as const);
  const isListed = chosen === '' || [...servers, ...nodes].some(([value]) => value === chosen);
  const groups = [
    ['Servers', servers],
    [nextToken === undefined ? 'Nodes' : `The first ${MAX_NODES} nodes`, nodes],
  ] as const;
  return (
    <>
      {nextToken === undefined && search === '' ? null : (
        <input
          type="search"
          aria-label="Filter the menu by node name"
          placeholder="Filter nodes"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
      )}
      <label class="agent-choice">
        Agent{' '}
        <select value={chosen} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          <option value="">{region === '' ? 'This server' : 'The leader'}</option>
          {isListed ? null : <option value={chosen}>{chosen.replace(':', ' ')}</option>}
          {groups.map(([title, agents]) =>
            agents.length === 0 ? null : (
              <optgroup key={title} label={title}>
                {agents
                  .toSorted(([, a], [, b]) => a.localeCompare(b, 'en', { numeric: true }))
                  .map(([value, name]) => (
                    <option key={value} value={value}>
                      {name}
                    </option>
                  ))}
              </optgroup>
            ),
          )}
        </select>
      </label>
    </>
  );
}
