import type { ACLAuthMethod } from '@steppe/api';
import { ifUnchanged } from '@steppe/api/internal';
import type { ComponentChildren } from 'preact';
import { client } from '../../data/client.js';
import { REDIRECT_URI } from '../../data/login/logins.js';
import { plainValue } from '../../parts/editor/conflict-part.js';
import type { Opened } from '../../parts/editor/edited.js';
import { differences, type Difference, type Entries } from '../../parts/editor/entries.js';
import { useEditor } from '../../parts/editor/use-editor.js';
import { FORM_KEYS } from './access-link.js';
import { Field, Flag, FormCard, SCOPES, Select } from './form-parts.js';
import { CONFIG_FIELDS, editedConfig, otherSettings, type Config } from './method-config.js';
import { ttlIn } from './ttl-in.js';

type MethodType = keyof typeof CONFIG_FIELDS;

const TYPES = [
  ['OIDC', 'OIDC: people, in a browser'],
  ['JWT', 'JWT: programs, such as CI'],
] as const;
const NEW_CONFIGS: Readonly<Record<MethodType, Config>> = {
  OIDC: { AllowedRedirectURIs: [REDIRECT_URI, 'http://localhost:4649/oidc/callback'], OIDCEnablePKCE: true },
  JWT: {},
};

interface MethodFormProps extends Opened<ACLAuthMethod> {
  readonly close: () => void;
  readonly onWarnings: (warnings: readonly string[]) => void;
}

interface ClientSecretProps {
  /** `undefined` keeps the stored secret. */
  readonly value: string | undefined;
  readonly isStored: boolean;
  readonly onChange: (value: string | undefined) => void;
}

/** The text of each field of the `Config`, by its key. A new method has those of both types. */
const textsOf = (config: Config): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.values(CONFIG_FIELDS)
      .flat(2)
      .map(({ key, notation }) => [key, notation.show(config[key])]),
  );

function valuesOf(method: ACLAuthMethod | undefined) {
  const type: MethodType = method?.Type === 'JWT' ? 'JWT' : 'OIDC';
  const config: Config = method === undefined ? NEW_CONFIGS.OIDC : { ...method.Config };
  const fixed = {
    name: method?.Name ?? '',
    type,
    tokenScope: method?.TokenLocality === 'global' ? ('global' as const) : ('local' as const),
    tokenTtl: method?.MaxTokenTTL ?? '1h',
    tokenNameFormat: method?.TokenNameFormat ?? '${auth_method_type}-${auth_method_name}',
    isDefault: method?.Default ?? false,
    usesPkce: config['OIDCEnablePKCE'] === true,
    /** `false` keeps the stored secret. */
    clientSecret: false as string | false,
    otherSettings: otherSettings(config, CONFIG_FIELDS[type].flat()),
  };
  return { ...textsOf(config), ...fixed } as Entries & typeof fixed;
}

const showValue = (value: Difference['before'], key: string): ComponentChildren =>
  plainValue(key === 'clientSecret' ? (value === false ? 'the stored one' : 'a new one') : value);

/** Creates or changes an auth method. */
export function MethodForm({ from, isDeleted, close, onWarnings }: MethodFormProps) {
  const isNew = from === undefined;
  const stored = valuesOf(from);
  const editor = useEditor({ kind: 'auth method', stored, isNew, isDeleted, queryKeys: FORM_KEYS });
  const { values, set } = editor;
  const { name, type, clientSecret } = values;
  const config: Config = isNew ? NEW_CONFIGS[type] : { ...from.Config };
  const hasSecret = Boolean(config['OIDCClientSecret']);
  const fields = CONFIG_FIELDS[type].flat();
  const secret = clientSecret === false ? undefined : clientSecret;

  const write = async (): Promise<string> => {
    if (hasSecret && secret?.trim() === '') throw new Error('Enter the new client secret, or keep the stored one.');
    // Sent back, the placeholder of a stored secret keeps that secret.
    const oidc = {
      OIDCEnablePKCE: values.usesPkce,
      ...(secret === undefined ? {} : { OIDCClientSecret: secret.trim() }),
    };
    const edits = {
      texts: Object.fromEntries(differences(stored, values).map(({ key, after }) => [key, String(after)])),
      ...(values.otherSettings !== stored.otherSettings && { others: values.otherSettings }),
    };
    const method = {
      Name: name,
      Type: type,
      TokenLocality: values.tokenScope,
      MaxTokenTTL: ttlIn(values.tokenTtl),
      TokenNameFormat: values.tokenNameFormat,
      Default: values.isDefault,
      Config: { ...editedConfig(config, fields, edits), ...(type === 'OIDC' ? oidc : {}) },
    };
    const { Warnings = [] } = await client.put('/v1/acl/auth-method/{name}', { name, ...ifUnchanged(from) }, method);
    onWarnings(Warnings);
    return isNew ? 'Auth method created. Logins need a binding rule too.' : 'Auth method saved.';
  };
  const [firstRow, ...otherRows] = CONFIG_FIELDS[type].map((row) => (
    <div key={row[0]?.key} class="access-fields">
      {row.map(({ key, ...field }) => (
        <Field key={key} {...field} value={String(values[key])} onInput={set(key)} />
      ))}
    </div>
  ));
  return (
    <FormCard
      title={isNew ? 'New auth method' : `Edit ${type} auth method "${name}"`}
      action={isNew ? 'Create auth method' : 'Save auth method'}
      isComplete={name !== ''}
      {...{ editor, write, close, showValue }}
    >
      {from === undefined ? (
        <div class="access-fields">
          <Field label="Name" hint="Letters, digits and dashes" value={name} onInput={set('name')} />
          <Select label="Type" options={TYPES} value={type} onChange={set('type')} />
        </div>
      ) : null}
      <div class="access-fields">
        <Field
          label="Token TTL"
          hint="How long a login lasts, such as 8h"
          value={values.tokenTtl}
          onInput={set('tokenTtl')}
        />
        <Select label="Token scope" options={SCOPES} value={values.tokenScope} onChange={set('tokenScope')} />
        <Field
          label="Token name format"
          hint="May use mapped claims, such as ${value.mail}"
          value={values.tokenNameFormat}
          onInput={set('tokenNameFormat')}
        />
      </div>
      <Flag label="Default method for logins" isOn={values.isDefault} onChange={set('isDefault')} />
      <h3>{type === 'OIDC' ? 'Identity provider' : 'Issuer of the JWTs'}</h3>
      {firstRow}
      {type === 'OIDC' ? (
        <ClientSecret value={secret} isStored={hasSecret} onChange={(text) => set('clientSecret')(text ?? false)} />
      ) : null}
      {type === 'OIDC' ? <Flag label="Use PKCE" isOn={values.usesPkce} onChange={set('usesPkce')} /> : null}
      {otherRows}
      <details open={stored.otherSettings !== ''}>
        <summary>Other settings</summary>
        <Field
          label="Keys of Config, as JSON"
          placeholder='{ "SigningAlgs": ["ES256"], "ClockSkewLeeway": "2m" }'
          rows={5}
          value={values.otherSettings}
          onInput={set('otherSettings')}
        />
      </details>
    </FormCard>
  );
}

/** A stored secret has no field until the user asks for one, so that a password manager cannot replace it. */
function ClientSecret({ value, isStored, onChange }: ClientSecretProps) {
  if (isStored && value === undefined) {
    return (
      <div class="access-secret">
        <span class="quiet">The client secret is stored, and cannot be shown.</span>
        <button type="button" onClick={() => onChange('')}>
          Replace secret
        </button>
      </div>
    );
  }
  return (
    <div class="access-secret">
      <label>
        Client secret
        <input
          type="password"
          autocomplete="new-password"
          value={value ?? ''}
          onInput={({ currentTarget }) => onChange(currentTarget.value)}
        />
      </label>
      {isStored ? (
        <button type="button" onClick={() => onChange(undefined)}>
          Keep stored secret
        </button>
      ) : null}
    </div>
  );
}
