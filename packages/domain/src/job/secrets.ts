import { anyMap, flag, text, textList, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** How a task gets a Vault token. */
export const VAULT_WIRE = wireSchema('Vault', {
  role: always(text('Role')),
  /** Deprecated; servers do not store it. */
  policies: textList('Policies'),
  namespace: text('Namespace'),
  cluster: always(text('Cluster', 'default')),
  env: flag('Env', true),
  disableFile: flag('DisableFile'),
  /** Effect on the task when its token is renewed: `restart`, `signal` or `noop`. */
  changeMode: among(CHOICES.tokenChange, text('ChangeMode', 'restart')),
  changeSignal: text('ChangeSignal'),
  allowTokenExpiration: flag('AllowTokenExpiration'),
});
export type VaultAccess = WireOf<typeof VAULT_WIRE>;

/** The Consul cluster that a group or a task uses. */
export const CONSUL_WIRE = wireSchema('Consul', {
  namespace: always(text('Namespace')),
  cluster: always(text('Cluster', 'default')),
  partition: always(text('Partition')),
});

/** A secret that is fetched before the task starts. */
export const SECRET_WIRE = wireSchema('Secret', {
  name: text('Name'),
  /** `nomad`, `vault`, or the name of a plugin. */
  provider: always(text('Provider')),
  path: always(text('Path')),
  config: anyMap('Config'),
  env: textMap('Env'),
});
export type TaskSecret = WireOf<typeof SECRET_WIRE>;
