import type { VaultServer } from '@steppe/testing';
import { actions, JSON_VALUES, pipelines, VALUE_CALLS } from './function-cases.js';

const VALUES = `{${JSON_VALUES.map((json, n) => `"v${n}":${json}`).join(',')}}`;

export async function fillVault(vault: VaultServer): Promise<void> {
  const write = (path: string, body: object | string): Promise<unknown> => vault.request('PUT', path, body);
  await write('sys/mounts/kv', { type: 'kv' });
  await write('kv/values', VALUES);
  await write('secret/data/values', `{"data":${VALUES}}`);
  await write(
    'kv/block',
    String.raw`{"big":9007199254740993,"float":1.0,"huge":1e21,"yes":true,"empty":"","text":"é😀",
    "__proto__":"p","list":[1.50,null,{"😀":1,"\uffee":2,"10":3,"9":4}]}`,
  );
  await write('kv/large', { text: 'é😀"\n'.repeat(100_000), list: Array.from({ length: 5_000 }, (_, n) => n) });
  for (const name of ['a b', 'a%b', 'a+b', 'a?b', '😀', '\uffee', '10', '9', 'dir/x', 'd e/x']) {
    await write(`kv/names/${encodeURIComponent(name)}`, { name });
  }
  for (const n of [1, 2]) await write('secret/data/versions', { data: { n } });
  await write('sys/auth/approle', { type: 'approle' });
  await write('auth/approle/role/app', { token_ttl: 3600 });
  await write('sys/mounts/pki', { type: 'pki' });
  await write('pki/root/generate/internal', { common_name: 'ca', key_type: 'ec', ttl: '100h' });
  await write('pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '10h' });
}

/** Keeps the lines of PEM that are the same in each certificate. */
const OUTLINE = String.raw`print | regexReplaceAll "(?m)^[\\w+/=]+\n" ""`;
const NO_ID = 'regexReplaceAll "[0-9a-f-]{36}" "ID"';

/** Nomad first renders with nil for each secret, which has no fields. */
function guarded(template: string): string {
  const [call] = /\(secret [^()]+\)/.exec(template) ?? [];
  return call === undefined ? template : `{{ with $s := ${call} }}${template.replaceAll(call, () => '$s')}{{ end }}`;
}

export const VAULT_CASES: readonly string[] = [
  ...actions(
    VALUE_CALLS,
    JSON_VALUES.map((_, n) => `(secret "kv/values").Data.v${n}`),
  ),
  ...actions(
    pipelines(`§.Data ; §.Data | toJSON ; §.RequestID | len ; §.LeaseID ; §.LeaseDuration ; §.Renewable ; §.Warnings ; §.Auth
      §.WrapInfo ; §.Warnings | toJSON ; §.Data.none ; § | toJSON | ${NO_ID} ; § | toYAML | ${NO_ID} ; print § | ${NO_ID}`),
    pipelines('(secret "kv/names/9") ; (secret "secret/versions") ; (secret "/secret/data/versions?version=1")'),
  ),
  ...actions(
    ['(secret "kv/names/§").Data.name'],
    pipelines('a b ; a%20b ; a%25b ; a+b ; a%3Fb ; 😀 ; %F0%9F%98%80 ; dir%2Fx ; 9/'),
  ),
  ...actions(
    ['secrets "§" | toJSON'],
    ['', 'kv/names', 'kv/names/dir/', 'kv/names/d e', 'kv/names/d%20e', 'kv/none', 'secret/none'],
  ),
  ...actions(
    ['(secret "auth/token/create" "ttl=1h").Auth.§'],
    pipelines(
      'ClientToken | sprig_trunc 4 ; Accessor | len ; Policies ; Metadata ; Metadata | toJSON ; LeaseDuration ; Renewable',
    ),
  ),
  ...actions(
    pipelines(`
    (secret "secret/values").Data.data | toJSON ; (secret "secret/metadata/versions").Data.current_version
    (secret "kv/large").Data | toJSON | sha256Hex ; (secret "kv/large").Data.text ; (secret "kv/block").Data.big.Int64
    (secret "kv/block").Data.big.Float64 ; (secret "kv/block").Data.float.String ; eq (secret "kv/block").Data.float "1.0"
    len (secret "kv/block").Data.huge ; (secret "auth/approle/role/app/secret-id" "").Data.secret_id | len
    (secret "sys/tools/hash" " input = YQ== " "").Data.sum`),
  ),
].map(guarded);

/** Nomad keeps one certificate for each template, so each format needs a job. */
export const certificateCases = (format: string): readonly string[] =>
  actions(
    [`with pkiCert "pki/issue/web" "common_name=a.test" "format=${format}" }}{{ § | ${OUTLINE} }}{{ end`],
    pipelines('.Cert ; .Key ; .CA ; .CAChain ; .Data.Cert ; .'),
  );
