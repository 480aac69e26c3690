import type { ACLAuthMethod } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { REDIRECT_URI } from '../../data/login/logins.js';
import { Action } from '../../parts/action.js';
import { Field, Flag, FormCard, Select } from './form-parts.js';
import { CONFIG_FIELDS, editedConfig, otherSettings, type ConfigEdits } from './method-config.js';

type MethodType = keyof typeof CONFIG_FIELDS;

const TYPES = [
  ['OIDC', 'OIDC: people, in a browser'],
  ['JWT', 'JWT: programs, such as CI'],
] as const;
const LOCALITIES = [
  ['local', 'local: this region'],
  ['global', 'global: all regions'],
] as const;
const NEW_CONFIGS: Readonly<Record<MethodType, Readonly<Record<string, unknown>>>> = {
  OIDC: { AllowedRedirectURIs: [REDIRECT_URI, 'http://localhost:4649/oidc/callback'], OIDCEnablePKCE: true },
  JWT: {},
};

interface MethodFormProps {
  /** Absent for a new method. */
  readonly latest?: ACLAuthMethod;
  readonly close: () => void;
  readonly onWarnings: (warnings: readonly string[]) => void;
}

interface ClientSecretProps {
  /** `undefined` keeps the stored secret. */
  readonly value: string | undefined;
  readonly isStored: boolean;
  readonly onChange: (value: string | undefined) => void;
}

/** Creates or changes an auth method. */
export function MethodForm({ latest, close, onWarnings }: MethodFormProps) {
  const [from] = useState(latest);
  const [name, setName] = useState(from?.Name ?? '');
  const [type, setType] = useState<MethodType>(from?.Type === 'JWT' ? 'JWT' : 'OIDC');
  const [locality, setLocality] = useState<'local' | 'global'>(from?.TokenLocality === 'global' ? 'global' : 'local');
  const [ttl, setTtl] = useState(from?.MaxTokenTTL ?? '1h');
  const [format, setFormat] = useState(from?.TokenNameFormat ?? '${auth_method_type}-${auth_method_name}');
  const [isDefault, setDefault] = useState(from?.Default ?? false);
  const [edits, setEdits] = useState<ConfigEdits>({ texts: {} });
  const [secret, setSecret] = useState<string>();
  const stored: Readonly<Record<string, unknown>> = from === undefined ? NEW_CONFIGS[type] : { ...from.Config };
  const [hasPkce, setPkce] = useState(stored['OIDCEnablePKCE'] === true);
  const hasSecret = Boolean(stored['OIDCClientSecret']);
  const fields = CONFIG_FIELDS[type].flat();
  const others = otherSettings(stored, fields);

  const save = async (): Promise<string> => {
    if (from?.ModifyIndex !== latest?.ModifyIndex)
      throw new Error('Somebody has changed this auth method meanwhile. Cancel, and open it again.');
    if (hasSecret && secret?.trim() === '') throw new Error('Enter the new client secret, or keep the stored one.');
    // The route would replace it.
    if (from === undefined && (await client.get('/v1/acl/auth-methods')).some(({ Name }) => Name === name))
      throw new Error(`There is already an auth method "${name}".`);
    // Sent back, the placeholder of a stored secret keeps that secret.
    const oidc = { OIDCEnablePKCE: hasPkce, ...(secret === undefined ? {} : { OIDCClientSecret: secret.trim() }) };
    const method = {
      Name: name,
      Type: type,
      TokenLocality: locality,
      MaxTokenTTL: ttl.trim(),
      TokenNameFormat: format,
      Default: isDefault,
      Config: { ...editedConfig(stored, fields, edits), ...(type === 'OIDC' ? oidc : {}) },
    };
    const { Warnings = [] } = await client.put('/v1/acl/auth-method/{name}', { name }, method);
    onWarnings(Warnings);
    close();
    return from === undefined ? 'Auth method created. Logins need a binding rule too.' : 'Auth method saved.';
  };
  const [firstRow, ...otherRows] = CONFIG_FIELDS[type].map((row) => (
    <div key={row[0]?.key} class="access-fields">
      {row.map(({ key, notation, ...field }) => (
        <Field
          key={key}
          {...field}
          value={edits.texts[key] ?? notation.show(stored[key])}
          onInput={(text) => setEdits({ ...edits, texts: { ...edits.texts, [key]: text } })}
        />
      ))}
    </div>
  ));
  return (
    <FormCard title={from === undefined ? 'New auth method' : `Edit ${type} auth method "${from.Name}"`}>
      {from === undefined ? (
        <div class="access-fields">
          <Field label="Name" hint="Letters, digits and dashes" value={name} onInput={setName} />
          <Select label="Type" options={TYPES} value={type} onChange={setType} />
        </div>
      ) : null}
      <div class="access-fields">
        <Field label="Token TTL" hint="How long a login lasts, such as 8h" value={ttl} onInput={setTtl} />
        <Select label="Token scope" options={LOCALITIES} value={locality} onChange={setLocality} />
        <Field
          label="Token name format"
          hint="May use mapped claims, such as ${value.mail}"
          value={format}
          onInput={setFormat}
        />
      </div>
      <Flag label="Default method for logins" isOn={isDefault} onChange={setDefault} />
      <h3>{type === 'OIDC' ? 'Identity provider' : 'Issuer of the JWTs'}</h3>
      {firstRow}
      {type === 'OIDC' ? <ClientSecret value={secret} isStored={hasSecret} onChange={setSecret} /> : null}
      {type === 'OIDC' ? <Flag label="Use PKCE" isOn={hasPkce} onChange={setPkce} /> : null}
      {otherRows}
      <details open={others !== ''}>
        <summary>Other settings</summary>
        <Field
          label="Keys of Config, as JSON"
          placeholder='{ "SigningAlgs": ["ES256"], "ClockSkewLeeway": "2m" }'
          rows={5}
          value={edits.others ?? others}
          onInput={(text) => setEdits({ ...edits, others: text })}
        />
      </details>
      <div class="actions">
        <Action kind="primary" run={save} isDisabled={name === ''}>
          {from === undefined ? 'Create auth method' : 'Save auth method'}
        </Action>
        <button type="button" onClick={close}>
          Cancel
        </button>
      </div>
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
