import { Link } from 'wouter-preact';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { DataTable } from '../parts/data-table.js';
import { Page } from '../parts/page.js';
import { serviceLink } from '../parts/service-link.js';
import { Shown } from '../parts/shown.js';

/** The services that jobs have registered with the region. */
export function Services() {
  const services = useLive('/v1/services', { namespace: '*' });
  const [{ text = '' }, change] = useQuery();
  const wanted = text.toLowerCase();
  return (
    <Page title="Services">
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Name or tag{' '}
          <input
            type="search"
            value={text}
            onInput={({ currentTarget }) => change({ text: currentTarget.value }, { replace: true })}
          />
        </label>
      </form>
      <Shown live={services}>
        {(namespaces) => (
          <DataTable
            caption="Services"
            nothing={text === '' ? 'No job has registered a service.' : 'No service matches this name or tag.'}
            rows={namespaces
              .flatMap(({ Namespace, Services: all }) => all.map((each) => ({ ...each, Namespace })))
              .filter(({ ServiceName, Tags }) =>
                [ServiceName, ...Tags].some((each) => each.toLowerCase().includes(wanted)),
              )}
            keyOf={({ Namespace, ServiceName }) => `${Namespace}/${ServiceName}`}
            columns={[
              {
                name: 'Service',
                by: ({ ServiceName }) => ServiceName,
                show: ({ ServiceName, Namespace }) => (
                  <Link href={serviceLink(ServiceName, Namespace)}>{ServiceName}</Link>
                ),
              },
              { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
              { name: 'Tags', show: ({ Tags }) => Tags.join(', ') },
            ]}
          />
        )}
      </Shown>
    </Page>
  );
}
