import type { AllocationListStub, HostVolume, TaskGroupHostVolumeClaim } from '@steppe/api';
import { Link, Redirect, useLocation, useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { Action } from '../parts/action.js';
import { ALLOCATION_COLUMNS } from '../parts/allocation-columns.js';
import { DataTable } from '../parts/data-table.js';
import { Label } from '../parts/label.js';
import { Moment, msOf } from '../parts/moment.js';
import { Page } from '../parts/page.js';
import { jobLink } from '../data/job-link.js';
import { Shown } from '../parts/shown.js';
import { formatBytes } from '../data/units.js';
import { keyOf } from './job/job-key.js';
import { volumeLink, volumePath } from './volumes/volume-address.js';

/** What is lost with a volume. */
function consequenceOf({ Name, PluginID, State, HostPath }: HostVolume): string {
  if (PluginID === '') return `Jobs can no longer use "${Name}". Its directory ${HostPath} is kept.`;
  if (State === 'unavailable') {
    return `The node of "${Name}" is unavailable. The volume will be deregistered immediately, and its data stays on the node.`;
  }
  return `The volume "${Name}" will be deleted with all its files.`;
}

function DeleteButton({ of: volume }: { readonly of: HostVolume }) {
  const [, go] = useLocation();
  const isUnavailable = volume.State === 'unavailable';
  const run = async (): Promise<undefined> => {
    const asked = { id: volume.ID, namespace: volume.Namespace, ...(isUnavailable ? { force: true } : {}) };
    await client.delete('/v1/volume/host/{id}', asked);
    go('/storage');
    return undefined;
  };
  return (
    <Action
      needs={`DELETE ${volumePath(volume)}`}
      isDisabled={(volume.Allocations ?? []).length > 0}
      run={run}
      consequence={consequenceOf(volume)}
    >
      Delete
    </Action>
  );
}

/** How jobs may use a volume, and what its creator asked for. */
function Definition({ of: volume }: { readonly of: HostVolume }) {
  const { RequestedCapabilities, Parameters, Constraints, CapacityBytes, HostPath, CreateTime } = volume;
  return (
    <section aria-labelledby="definition">
      <h2 id="definition">Definition</h2>
      <ul class="plain">
        {(RequestedCapabilities ?? []).map(({ AccessMode, AttachmentMode }) => (
          <li key={`${AccessMode} ${AttachmentMode}`}>
            Capability: <code>{AccessMode}</code>, <code>{AttachmentMode}</code>
          </li>
        ))}
        <li>Capacity: {CapacityBytes > 0 ? formatBytes(CapacityBytes) : 'no limit'}</li>
        <li>
          Directory: <code>{HostPath}</code>
        </li>
        {Object.entries(Parameters ?? {}).map(([name, value]) => (
          <li key={name}>
            {name}: <code>{value}</code>
          </li>
        ))}
        {(Constraints ?? []).map(({ LTarget, Operand, RTarget }) => (
          <li key={`${LTarget} ${Operand} ${RTarget}`}>
            Node constraint:{' '}
            <code>
              {LTarget} {Operand} {RTarget}
            </code>
          </li>
        ))}
        <li>
          Created: <Moment at={msOf(CreateTime)} />
        </li>
      </ul>
    </section>
  );
}

/** Groups that keep using the volume. */
function Claims({ of: { ID, Name, Namespace } }: { readonly of: HostVolume }) {
  const claims = useLive('/v1/volumes/claims', { namespace: Namespace, volume_name: Name });
  const own = (claims.value ?? []).filter(({ VolumeID }) => VolumeID === ID);
  if (own.length === 0) return null;
  return (
    <section class="wide" aria-labelledby="claims">
      <h2 id="claims">Claims</h2>
      <p class="quiet">The allocations of these groups are only placed where this volume is.</p>
      <DataTable<TaskGroupHostVolumeClaim>
        caption="Claims"
        nothing=""
        rows={own}
        keyOf={({ ID: id = '' }) => id}
        columns={[
          {
            name: 'Job',
            show: ({ JobID = '' }) => <Link href={jobLink({ ID: JobID, Namespace })}>{JobID}</Link>,
          },
          { name: 'Group', show: ({ TaskGroupName }) => TaskGroupName },
          {
            name: 'Change',
            show: ({ ID: id = '', TaskGroupName = '' }) => (
              <Action
                needs={`NsOpAnyOf ${Namespace} host-volume-delete`}
                consequence={`The next allocation of the group "${TaskGroupName}" may use another volume, without the files in this one.`}
                run={async () => {
                  await client.delete('/v1/volumes/claim/{id}', { id, namespace: Namespace });
                  return undefined;
                }}
              >
                Delete the claim
              </Action>
            ),
          },
        ]}
      />
    </section>
  );
}

function VolumeAt({ id, namespace }: { readonly id: string; readonly namespace: string }) {
  const live = useLive('/v1/volume/host/{id}', { id, namespace });
  const node = useLive(live.value === undefined ? undefined : '/v1/node/{id}', { id: live.value?.NodeID ?? '' });
  return (
    <Page title={live.value?.Name ?? 'Volume'} actions={live.value && <DeleteButton of={live.value} />}>
      <Shown live={live}>
        {(volume) => (
          <>
            <p>
              <Label status={volume.State} /> Volume in the namespace {volume.Namespace}, on the node{' '}
              <Link href={`/clients/${volume.NodeID}`}>{node.value?.Name ?? volume.NodeID.slice(0, 8)}</Link>, pool{' '}
              {volume.NodePool}
              {volume.PluginID === '' ? ', registered' : `, plugin ${volume.PluginID}`}
            </p>
            <div class="cards">
              <Definition of={volume} />
              <section aria-labelledby="allocations">
                <h2 id="allocations">Allocations that use it</h2>
                <DataTable<AllocationListStub>
                  caption="Allocations"
                  nothing="No allocation uses this volume."
                  rows={volume.Allocations ?? []}
                  keyOf={({ ID }) => ID}
                  columns={ALLOCATION_COLUMNS}
                />
                {(volume.Allocations ?? []).length === 0 ? null : (
                  <p class="quiet">The volume can be deleted when they have ended.</p>
                )}
              </section>
              <Claims of={volume} />
            </div>
          </>
        )}
      </Shown>
    </Page>
  );
}

/** Finds a volume by the start of its id, as people type it. */
function VolumeBy({ prefix }: { readonly prefix: string }) {
  const found = useLive('/v1/volumes', { type: 'host', namespace: '*', prefix });
  const [first, ...others] = found.value ?? [];
  if (first !== undefined && others.length === 0) return <Redirect to={volumeLink(first)} replace />;
  return (
    <Page title="Volume">
      <Shown live={found}>
        {(volumes) => (
          <>
            <p>{volumes.length === 0 ? 'There is no such volume.' : 'Several volumes match this ID prefix:'}</p>
            <ul>
              {volumes.map((volume) => (
                <li key={volume.ID}>
                  <Link href={volumeLink(volume)}>{volume.Name}</Link> <code>{volume.ID}</code>
                </li>
              ))}
            </ul>
          </>
        )}
      </Shown>
    </Page>
  );
}

/** A volume that users have created, with those who use it. */
export function Volume() {
  const { id: address = '' } = useParams<{ id?: string }>();
  const { id, namespace } = keyOf(address);
  return address.includes('@') || address.includes('%40') ? (
    <VolumeAt key={address} id={id} namespace={namespace} />
  ) : (
    <VolumeBy prefix={id} />
  );
}
