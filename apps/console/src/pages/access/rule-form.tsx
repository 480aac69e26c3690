import type { ACLBindingRule } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { Action } from '../../parts/action.js';
import { Field, FormCard, Select } from './form-parts.js';

const BIND_TYPES = [
  ['policy', 'a policy'],
  ['role', 'a role'],
  ['management', 'a management token'],
] as const;

type BindType = (typeof BIND_TYPES)[number][0];

interface RuleFormProps {
  /** Absent for a new rule. */
  readonly latest?: ACLBindingRule;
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
export function RuleForm({ latest, methods, close, onWarnings }: RuleFormProps) {
  const [from] = useState(latest);
  const [method, setMethod] = useState(from?.AuthMethod ?? methods[0] ?? '');
  const [description, setDescription] = useState(from?.Description ?? '');
  const [selector, setSelector] = useState(from?.Selector ?? '');
  const [type, setType] = useState<BindType>(BIND_TYPES.find(([each]) => each === from?.BindType)?.[0] ?? 'policy');
  const [name, setName] = useState(from?.BindName ?? '');
  const claims = useClaimHint(method);
  const isManagement = type === 'management';
  const save = async (): Promise<string> => {
    if (from?.ModifyIndex !== latest?.ModifyIndex)
      throw new Error('Somebody has changed this rule meanwhile. Cancel, and open it again.');
    const BindName = isManagement ? '' : name.trim();
    const rule = { AuthMethod: method, Description: description, Selector: selector.trim(), BindType: type, BindName };
    const { Warnings = [] } = await (from === undefined
      ? client.put('/v1/acl/binding-rule', {}, rule)
      : client.put('/v1/acl/binding-rule/{id}', { id: from.ID }, { ...rule, ID: from.ID }));
    onWarnings(Warnings);
    close();
    return 'Binding rule saved.';
  };
  const everybody = `Without a selector, everybody who can log in with "${method}" gets`;
  const isForAll = selector.trim() === '';
  return (
    <FormCard title={from === undefined ? 'New binding rule' : `Edit binding rule of "${method}"`}>
      <div class="access-fields">
        {from === undefined ? (
          <Select
            label="Auth method"
            options={methods.map((each) => [each, each])}
            value={method}
            onChange={setMethod}
          />
        ) : null}
        <Field label="Description" value={description} onInput={setDescription} />
      </div>
      <Field
        label="Selector"
        placeholder='"admins" in list.groups'
        hint={claims}
        value={selector}
        onInput={setSelector}
      />
      <div class="access-fields">
        <Select label="Grants" options={BIND_TYPES} value={type} onChange={setType} />
        {isManagement ? null : (
          <Field
            label={`Name of the ${type}`}
            hint="May use claims, such as team-${value.team}"
            value={name}
            onInput={setName}
          />
        )}
      </div>
      {isForAll ? <p class="note">{`${everybody} ${isManagement ? 'full access' : `this ${type}`}.`}</p> : null}
      <div class="actions">
        <Action
          kind="primary"
          run={save}
          isDisabled={!isManagement && name.trim() === ''}
          consequence={isForAll && isManagement ? `${everybody} full access.` : undefined}
        >
          {from === undefined ? 'Create binding rule' : 'Save binding rule'}
        </Action>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
    </FormCard>
  );
}
