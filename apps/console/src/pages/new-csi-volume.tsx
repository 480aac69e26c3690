import { useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { client } from '../data/client.js';
import { useLive } from '../data/use-live.js';
import { useNamespace } from '../data/use-namespace.js';
import { Action } from '../parts/action.js';
import { Card } from '../parts/card.js';
import { useEditor } from '../parts/editor/use-editor.js';
import { NamespaceChoice } from '../parts/namespace-choice.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { Field, Select } from './access/form-parts.js';
import { CSI_VOLUMES_LINK, csiVolumeLink } from './csi/csi-address.js';
import { CSI_ACCESS_MODES, csiVolumeOf, defaultName, EMPTY_TEXTS, type CsiVolumeForm } from './csi/csi-request.js';
import { PluginList } from './csi/plugin-list.js';
import { AccessModes } from './volumes/access-modes.js';
import { CreationWarning, type Warning } from './volumes/creation-warning.js';

const SOURCES = [
  ['empty', 'create an empty volume'],
  ['snapshot', 'restore a snapshot'],
  ['clone', 'clone a volume'],
  ['existing', 'register an existing volume'],
] as const;
const SOURCE_LABELS = { snapshot: 'Snapshot ID', clone: 'External ID of the original', existing: 'External ID' };
const DEFAULT_MODES: CsiVolumeForm['modes'] = [CSI_ACCESS_MODES[0]];
const PAIRS = { rows: 2, placeholder: 'key=value, one per line' };

/** Creates a volume in a storage system, or registers one that it has. */
export function NewCsiVolume() {
  return (
    <Page title="New CSI volume" parents={[['CSI volumes', CSI_VOLUMES_LINK]]}>
      <Shown live={useLive('/v1/plugins', { type: 'csi' })}>
        {(plugins) => (plugins.length === 0 ? <PluginList /> : <Form plugins={plugins.map(({ ID }) => ID)} />)}
      </Shown>
    </Page>
  );
}

function Form({ plugins }: { readonly plugins: readonly string[] }) {
  const editor = useEditor<CsiVolumeForm>({
    kind: 'volume',
    isNew: true,
    unique: 'ID',
    stored: {
      ...EMPTY_TEXTS,
      namespace: useNamespace() ?? 'default',
      plugin: plugins[0] ?? '',
      source: 'empty',
      modes: DEFAULT_MODES,
      attachmentMode: 'file-system',
    },
  });
  const { values: form, set } = editor;
  const [warning, setWarning] = useState<Warning>();
  const [, go] = useLocation();
  const { id, namespace, source } = form;
  const isExisting = source === 'existing';
  const hasFileSystem = form.attachmentMode === 'file-system';
  const text = (name: keyof typeof EMPTY_TEXTS) => ({ value: form[name], onInput: set(name) });
  const submit = async (): Promise<undefined> => {
    const body = { Volumes: [csiVolumeOf(form)] };
    const path = isExisting ? '/v1/volume/csi/{id}' : '/v1/volume/csi/{id}/create';
    const { Warnings } = await editor.save(() => client.put(path, { id, namespace, cas: 0 }, body));
    const href = csiVolumeLink({ ID: id, Namespace: namespace });
    if (Warnings) setWarning({ text: Warnings, href });
    else go(href);
    return undefined;
  };
  const isComplete = id !== '' && form.modes.length > 0 && (source === 'empty' || form.sourceId.trim() !== '');
  return (
    <form class="stack entry-form" autocomplete="off" onSubmit={(event) => event.preventDefault()}>
      <Card title="CSI volume">
        <div class="stacked">
          <div class="form-fields pairs">
            <NamespaceChoice chosen={namespace} choose={set('namespace')} />
            <Field label='ID (the "source" in jobs)' {...text('id')} />
            <Select label="Plugin" value={form.plugin} options={optionsOf(plugins)} onChange={set('plugin')} />
            <Select label="Contents" value={source} options={SOURCES} onChange={set('source')} />
            {!isExisting && <Field label="Minimum capacity" placeholder="10GiB" {...text('capacityMin')} />}
            {!isExisting && <Field label="Maximum capacity" {...text('capacityMax')} />}
            <Select
              label="Attachment mode"
              value={form.attachmentMode}
              options={optionsOf(['file-system', 'block-device'])}
              onChange={set('attachmentMode')}
            />
            {source !== 'empty' && <Field label={SOURCE_LABELS[source]} {...text('sourceId')} />}
          </div>
          <AccessModes options={CSI_ACCESS_MODES} chosen={form.modes} choose={set('modes')} />
          <details>
            <summary>More settings</summary>
            <div class="form-fields pairs">
              <Field label="Name in the storage system" placeholder={defaultName(form)} {...text('name')} />
              {hasFileSystem && <Field label="File system" placeholder="ext4" {...text('fsType')} />}
              <Field label="Parameters" {...PAIRS} {...text('parameters')} />
              <Field label="Secrets" {...PAIRS} {...text('secrets')} />
              <Field label="Topology" {...PAIRS} {...text('topology')} />
              {hasFileSystem && (
                <Field label="Mount flags" rows={2} placeholder="one per line" {...text('mountFlags')} />
              )}
              {isExisting && <Field label="Context" {...PAIRS} {...text('context')} />}
            </div>
          </details>
        </div>
      </Card>
      {warning && <CreationWarning {...warning} />}
      <div class="actions">
        <Action kind="primary" run={submit} isDisabled={!isComplete || warning !== undefined}>
          {isExisting ? 'Register' : 'Create'}
        </Action>
        <Link class="button" href={CSI_VOLUMES_LINK} onClick={editor.discard}>
          Cancel
        </Link>
      </div>
    </form>
  );
}

const optionsOf = (values: readonly string[]) => values.map((value) => [value, value] as const);
