import type { ServiceRegistration } from '@steppe/api';
import { Link } from 'wouter-preact';
import { addressOf } from '../../data/address.js';
import { useLive } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { serviceLink } from '../../parts/service-link.js';
import type { JobView } from './use-job.js';

type Service = readonly [name: string, instances: readonly ServiceRegistration[]];

const MAX_LISTED = 4;

function listed(texts: readonly string[]): string {
  const all = [...new Set(texts)].toSorted();
  const rest = all.length - MAX_LISTED;
  return all.slice(0, MAX_LISTED).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** The registered services of a job. */
export function Services({ view: { of, job } }: { readonly view: JobView }) {
  const hasServices = (job.TaskGroups ?? [])
    .flatMap((group) => [group, ...(group.Tasks ?? [])])
    .some((each) => (each.Services ?? []).length > 0);
  const { value: instances = [] } = useLive(hasServices ? '/v1/job/{id}/services' : undefined, of);
  const names = [...new Set(instances.map(({ ServiceName }) => ServiceName))].toSorted();
  if (names.length === 0) return null;
  return (
    <Card title="Services">
      <DataTable<Service>
        caption="Services"
        nothing="No services are registered."
        rows={names.map((name) => [name, instances.filter(({ ServiceName }) => ServiceName === name)])}
        keyOf={([name]) => name}
        columns={[
          { name: 'Service', show: ([name]) => <Link href={serviceLink(name, of.namespace)}>{name}</Link> },
          {
            name: 'Addresses',
            isProse: true,
            show: ([, own]) => <code>{listed(own.map(({ Address, Port }) => addressOf(Address, Port)))}</code>,
          },
          { name: 'Tags', isMinor: true, show: ([, own]) => listed(own.flatMap(({ Tags }) => Tags)) },
          { name: 'Instances', isNumber: true, show: ([, own]) => own.length },
        ]}
      />
    </Card>
  );
}
