import { useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { client } from '../data/client.js';
import { UNSAVED, useLeaveGuard } from '../data/leave-guard.js';
import { useLive } from '../data/use-live.js';
import { useNamespace } from '../data/use-namespace.js';
import { useNodesOnce } from '../data/use-nodes-once.js';
import { Action } from '../parts/action.js';
import { Card } from '../parts/card.js';
import { NamespaceChoice } from '../parts/namespace-choice.js';
import { Page } from '../parts/page.js';
import { AccessModes } from './volumes/access-modes.js';
import { CreationWarning, type Warning } from './volumes/creation-warning.js';
import { volumeLink } from './volumes/volume-address.js';
import { ACCESS_MODES, volumeOf, type VolumeForm } from './volumes/volume-request.js';

const EMPTY: VolumeForm = {
  name: '',
  namespace: 'default',
  directory: '',
  place: '',
  constraints: '',
  modes: [ACCESS_MODES[0]],
  parameters: {},
};
const SETTINGS = [
  ['mode', 'Permissions, such as 0755'],
  ['uid', 'Owner UID'],
  ['gid', 'Group GID'],
] as const;

/** Creates a volume on a node, or registers a directory that a node has. */
export function NewVolume() {
  const [form, setForm] = useState({ ...EMPTY, namespace: useNamespace() ?? EMPTY.namespace });
  const [isExisting, setExisting] = useState(false);
  const [warning, setWarning] = useState<Warning>();
  const lift = useLeaveGuard(
    warning === undefined && form.name + form.directory + form.constraints !== '' ? UNSAVED : undefined,
  );
  const nodes = useNodesOnce('').toSorted((a, b) => a.Name.localeCompare(b.Name));
  const pools = useLive('/v1/node/pools');
  const [, go] = useLocation();
  const change = (parts: Partial<VolumeForm>): void => setForm((now) => ({ ...now, ...parts }));
  const hasNode = form.place.startsWith('node:');
  const create = async (): Promise<undefined> => {
    const Volume = volumeOf({ ...form, directory: isExisting ? form.directory : '' });
    const { Volume: created, Warnings } = isExisting
      ? await client.put('/v1/volume/host/register', {}, { Volume })
      : await client.put('/v1/volume/host/create', {}, { Volume });
    lift();
    if (Warnings) setWarning({ text: Warnings, href: volumeLink(created) });
    else go(volumeLink(created));
    return undefined;
  };
  const isComplete = form.name !== '' && form.modes.length > 0 && (!isExisting || (hasNode && form.directory !== ''));
  return (
    <Page title="New volume" parents={[['Volumes', '/storage']]}>
      <form class="stack entry-form" onSubmit={(event) => event.preventDefault()}>
        <Card title="Dynamic host volume">
          <div class="stacked">
            <div class="form-fields pairs">
              <NamespaceChoice chosen={form.namespace} choose={(namespace) => change({ namespace })} />
              <label>
                Name (the "source" in jobs)
                <input
                  autocomplete="off"
                  value={form.name}
                  onInput={({ currentTarget }) => change({ name: currentTarget.value })}
                />
              </label>
              <label>
                Directory
                <select
                  value={isExisting ? 'existing' : 'new'}
                  onChange={({ currentTarget }) => setExisting(currentTarget.value === 'existing')}
                >
                  <option value="new">create a new one</option>
                  <option value="existing">register an existing one</option>
                </select>
              </label>
              <label>
                Node
                <select value={form.place} onChange={({ currentTarget }) => change({ place: currentTarget.value })}>
                  <option value="">{isExisting ? 'Choose a node' : 'any node'}</option>
                  {isExisting
                    ? null
                    : (pools.value ?? [])
                        .filter(({ Name }) => Name !== 'all')
                        .map(({ Name }) => (
                          <option key={Name} value={`pool:${Name}`}>{`any node in the node pool ${Name}`}</option>
                        ))}
                  {nodes.map(({ ID, Name }) => (
                    <option key={ID} value={`node:${ID}`}>
                      {Name}
                    </option>
                  ))}
                </select>
              </label>
            </div>
            {isExisting ? (
              <label>
                Host path
                <input
                  autocomplete="off"
                  spellcheck={false}
                  placeholder="/srv/uploads"
                  value={form.directory}
                  onInput={({ currentTarget }) => change({ directory: currentTarget.value })}
                />
              </label>
            ) : null}
            <AccessModes options={ACCESS_MODES} chosen={form.modes} choose={(modes) => change({ modes })} />
            {isExisting ? null : (
              <details>
                <summary>More settings</summary>
                <div class="form-fields">
                  {SETTINGS.map(([name, label]) => (
                    <label key={name}>
                      {label}
                      <input
                        value={form.parameters[name] ?? ''}
                        onInput={({ currentTarget }) =>
                          change({ parameters: { ...form.parameters, [name]: currentTarget.value } })
                        }
                      />
                    </label>
                  ))}
                </div>
                {hasNode ? null : (
                  <label>
                    Node constraints, one per line
                    <textarea
                      rows={2}
                      spellcheck={false}
                      placeholder={'${attr.cpu.arch} = arm64'}
                      value={form.constraints}
                      onInput={({ currentTarget }) => change({ constraints: currentTarget.value })}
                    />
                  </label>
                )}
              </details>
            )}
          </div>
        </Card>
        {warning && <CreationWarning {...warning} />}
        <div class="actions">
          <Action kind="primary" run={create} isDisabled={!isComplete || warning !== undefined}>
            Create
          </Action>
          <Link class="button" href="/storage" onClick={lift}>
            Cancel
          </Link>
        </div>
      </form>
    </Page>
  );
}
