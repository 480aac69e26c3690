import type { Allocation } from '@steppe/api';
import { addressOf } from '../../data/address.js';
import { useChecks } from '../../data/use-checks.js';
import { Card } from '../../parts/card.js';
import { Label } from '../../parts/label.js';
import { groupOf } from './group-of.js';

const MAX_OUTPUT = 300;

/** Whether a node has results of health checks for an allocation. */
function hasChecks(allocation: Allocation): boolean {
  const { Services, Tasks } = groupOf(allocation);
  const services = [...(Services ?? []), ...(Tasks ?? []).flatMap((task) => task.Services ?? [])];
  return allocation.ClientStatus === 'running' && services.some(({ Checks }) => (Checks ?? []).length > 0);
}

/** Where clients reach the allocation, and whether its services are healthy. */
export function Network({ of: allocation }: { readonly of: Allocation }) {
  const { ID, AllocatedResources } = allocation;
  const ports = AllocatedResources?.Shared?.Ports ?? [];
  const checks = useChecks(hasChecks(allocation) ? [ID] : []).get(ID) ?? [];
  if (ports.length === 0 && checks.length === 0) return null;
  return (
    <Card title="Network">
      <ul class="rows network-rows">
        {ports.map(({ Label: name = '', HostIP = '', Value = 0, To = 0 }) => (
          <li key={name}>
            <span>
              <span class="quiet">Port</span> {name}
            </span>
            <span>
              <code>{addressOf(HostIP, Value)}</code>
              {To <= 0 || To === Value ? null : <span class="quiet"> to {To}</span>}
            </span>
          </li>
        ))}
        {checks.map(({ ID: id, Check, Service, Status = '', Output = '' }) => (
          <li key={id}>
            <span>
              <span class="quiet">Check</span> {Check} <span class="quiet">of {Service}</span>
            </span>
            <Label status={Status} />
            {Output === '' ? null : <code class="check-output">{Output.slice(0, MAX_OUTPUT)}</code>}
          </li>
        ))}
      </ul>
    </Card>
  );
}
