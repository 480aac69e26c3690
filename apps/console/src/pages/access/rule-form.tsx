import type { ACLBindingRule } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import type { Opened } from '../../parts/editor/edited.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { FORM_KEYS } from './access-link.js';
import { Field, FormCard, Select } from './form-parts.js';

const BIND_TYPES = [
  ['policy', 'a policy'],
  ['role', 'a role'],
  ['management', 'a management token'],
] as const;

interface RuleFormProps extends Opened<ACLBindingRule> {
  /** The auth methods to choose from, the preferred one first. */
  readonly methods: readonly string[];
  readonly close: () => void;
  readonly onWarnings: (warnings: readonly string[]) => void;
}

/** What the selectors of a method can refer to. */
function useClaimHint(name: string): string {
  const { value: method } = useLive('/v1/acl/auth-method/{name}', { name });
  if (method === undefined) return '';
  const names = [
    ...Object.values(method.Config?.ClaimMappings ?? {}).map((each) => `value.${each}`),
    ...Object.values(method.Config?.ListClaimMappings ?? {}).map((each) => `list.${each}`),
  ];
  return names.length === 0 ? `"${name}" maps no claims yet` : `Mapped claims: ${names.join(', ')}`;
}

/** Creates or changes a binding rule. */
export function RuleForm({ from, isDeleted, methods, close, onWarnings }: RuleFormProps) {
  const isNew = from === undefined;
  const stored = {
    method: from?.AuthMethod ?? methods[0] ?? '',
    description: from?.Description ?? '',
    selector: from?.Selector ?? '',
    type: from?.BindType ?? 'policy',
    name: from?.BindName ?? '',
  };
  const editor = useEditor({ kind: 'binding rule', stored, isNew, isDeleted, queryKeys: FORM_KEYS });
  const { method, description, selector, type, name } = editor.values;
  const claims = useClaimHint(method);
  const isManagement = type === 'management';
  const write = async (): Promise<string> => {
    const BindName = isManagement ? '' : name.trim();
    const rule = { AuthMethod: method, Description: description, Selector: selector.trim(), BindType: type, BindName };
    const { Warnings = [] } = await (from === undefined
      ? client.put('/v1/acl/binding-rule', {}, rule)
      : client.put('/v1/acl/binding-rule/{id}', { id: from.ID, ...ifUnchanged(from) }, { ...rule, ID: from.ID }));
    onWarnings(Warnings);
    return 'Binding rule saved.';
  };
  const everybody = `Without a selector, everybody who can log in with "${method}" gets`;
  const isForAll = selector.trim() === '';
  return (
    <FormCard
      title={isNew ? 'New binding rule' : `Edit binding rule of "${method}"`}
      action={isNew ? 'Create binding rule' : 'Save binding rule'}
      isComplete={isManagement || name.trim() !== ''}
      consequence={isForAll && isManagement ? `${everybody} full access.` : undefined}
      {...{ editor, write, close }}
    >
      <div class="access-fields">
        {from === undefined ? (
          <Select
            label="Auth method"
            options={methods.map((each) => [each, each])}
            value={method}
            onChange={editor.set('method')}
          />
        ) : null}
        <Field label="Description" value={description} onInput={editor.set('description')} />
      </div>
      <Field
        label="Selector"
        placeholder='"admins" in list.groups'
        hint={claims}
        value={selector}
        onInput={editor.set('selector')}
      />
      <div class="access-fields">
        <Select label="Grants" options={BIND_TYPES} value={type} onChange={editor.set('type')} />
        {isManagement ? null : (
          <Field
            label={`Name of the ${type}`}
            hint="May use claims, such as team-${value.team}"
            value={name}
            onInput={editor.set('name')}
          />
        )}
      </div>
      {isForAll ? <p class="note">{`${everybody} ${isManagement ? 'full access' : `this ${type}`}.`}</p> : null}
    </FormCard>
  );
}
