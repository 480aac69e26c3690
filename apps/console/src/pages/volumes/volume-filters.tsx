import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Choice } from '../../parts/choice.js';

/** The filters of a list of volumes, which are in the address. */
export function VolumeFilters({ states }: { readonly states?: readonly string[] }) {
  const [{ text = '', state = '', namespace = '*' }, change] = useQuery();
  const namespaces = useLive('/v1/namespaces');
  const filterBy = (name: string) => (value: string) => change({ [name]: value, from: '' }, { replace: true });
  return (
    <form class="filters" onSubmit={(event) => event.preventDefault()}>
      <label>
        Name <input type="search" value={text} onInput={({ currentTarget }) => filterBy('text')(currentTarget.value)} />
      </label>
      {states && <Choice name="State" chosen={state} options={states} choose={filterBy('state')} />}
      <Choice
        name="Namespace"
        chosen={namespace === '*' ? '' : namespace}
        options={(namespaces.value ?? []).map(({ Name }) => Name)}
        choose={filterBy('namespace')}
      />
    </form>
  );
}
