import { duration, flag, text, textList, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among, named } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** A workload identity, and how the task receives its token. */
export const IDENTITY_WIRE = wireSchema('WorkloadIdentity', {
  name: always(text('Name')),
  audience: named('aud', textList('Audience')),
  /** Effect on the task when its token is renewed: `noop` (also if empty), `restart` or `signal`. */
  changeMode: always(among(CHOICES.tokenChange, text('ChangeMode'))),
  changeSignal: always(text('ChangeSignal')),
  /** Whether the token is in an environment variable: `NOMAD_TOKEN` for the default identity, `NOMAD_TOKEN_<name>` for others. */
  env: always(flag('Env')),
  /** Whether the token is in a file. */
  file: always(flag('File')),
  /** Path of that file within the task's directory; by default it is in the secrets directory. */
  filepath: always(text('Filepath')),
  serviceName: always(text('ServiceName')),
  /** How long a token is valid; 0 for the lifetime of its allocation. */
  ttlMs: always(named('ttl', duration('TTL'))),
  /** Names of additional claims. */
  extraClaims: textList('ExtraClaims'),
});
export type TaskIdentity = WireOf<typeof IDENTITY_WIRE>;
