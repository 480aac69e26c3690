import { eventually, type ConsulServer } from '@steppe/testing';

const KEYS: Readonly<Record<string, string | Uint8Array>> = {
  top: 'top',
  apple: 'beside app',
  'app/a?flags=18446744073709551615': '9007199254740993',
  'app/empty?flags=9007199254740993': '',
  'app/d/': '',
  'app/d/x': '{"Flags": 1}',
  'app/d/y/z': '\ufeff <é😀>\r\n',
  'app/__proto__': 'null',
  [`app/${encodeURIComponent('a b%20+#é~|"Flags":1')}`]: 'odd name',
  'raw/binary': Uint8Array.from({ length: 256 }, (_, n) => n),
  'raw/large': 'é😀ab'.repeat(65_536),
  'raw/large-binary': Uint8Array.from({ length: 524_288 }, (_, n) => n % 251),
};

const FULL = {
  Tags: ['z', 'b', 'v1.2=x:y'],
  Address: '127.0.0.6',
  Port: 5432,
  Meta: { n: '7', m: 'x-y', e: '', ['__proto__']: 'p' },
  TaggedAddresses: { wan: { Address: '127.0.0.7', Port: 1 } },
  Weights: { Passing: 65_535, Warning: 0 },
  EnableTagOverride: true,
};
const Definition = {
  HTTP: 'http://127.0.0.6:1',
  Interval: '90s',
  Timeout: '1.5ms',
  Header: { a: ['b'] },
  TLSSkipVerify: true,
};

/** The node, and the instance of `db` on it with its check. */
const INSTANCES: readonly (readonly [string, object, object?])[] = [
  ['a', FULL, { Status: 'passing', Notes: 'n', Output: '<ok>\n', Definition }],
  ['b', { Connect: { Native: true } }],
  ['C', { Meta: { n: '-12' } }, { Status: 'warning' }],
  ['d', { Tags: ['b'] }, { Status: 'critical' }],
  ['e', {}, { Status: 'critical', CheckID: '_service_maintenance:db' }],
  ['f', {}, { Status: 'unknown' }],
];

/** Creates the keys, nodes and services that the cases read. */
export async function fillConsul(consul: ConsulServer): Promise<void> {
  for (const [key, value] of Object.entries(KEYS)) await consul.request('PUT', `kv/${key}`, Buffer.from(value));
  const session = await consul.request<{ ID: string }>('PUT', 'session/create', { Checks: [] });
  await consul.request('PUT', `kv/app/locked?acquire=${session.ID}`);
  for (const [n, [Node, service, check]] of INSTANCES.entries()) {
    await consul.request('PUT', 'catalog/register', {
      Node,
      Address: `127.0.0.${10 + n}`,
      ...(n === 0 && { NodeMeta: { rack: '1' }, TaggedAddresses: { wan: '127.0.0.5' } }),
      Service: { ID: 'db', Service: 'db', ...service },
      Check: check && { Name: 'up', ServiceID: 'db', ...check },
    });
    const Coord = { Vec: [n, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0.001 };
    await consul.request('PUT', 'coordinate/update', { Node, Coord });
  }
  await eventually(async () => {
    await consul.request('GET', 'agent/connect/ca/leaf/ready');
    const nodes = await consul.request<{ Node: string }[]>('GET', 'coordinate/nodes');
    if (nodes.filter(({ Node }) => Node !== 'consul').length < INSTANCES.length)
      throw new Error('coordinates are missing');
  });
}

/** Puts each of the parts, which ` ; ` or a line break separates, in place of `§`. */
const each = (template: string, parts: string): readonly string[] =>
  parts.split(/\n\s*| ; /).map((part) => template.replaceAll('§', () => part));

export const CONSUL_CASES: readonly string[] = [
  '{{ range caRoots }}{{ .RootCertPEM }}{{ end }}',
  // Each agent may get a certificate of its own.
  ...each(
    '{{ with caLeaf "db" }}{{ § }}{{ end }}',
    `.Service ; .ServiceURI ; sprig_trunc 27 .CertPEM ; sprig_trunc 30 .PrivateKeyPEM ; subtract .ValidAfter.Unix .ValidBefore.Unix
    .ValidBefore.After .ValidAfter ; .ValidBefore.Before .ValidAfter ; .ValidAfter.Equal .ValidAfter
    toJSON . | parseJSON | sprig_keys | sprig_sortAlpha`,
  ),
  ...each(
    '{{ key § }} {{ key § | len }} {{ keyOrDefault § "d" }} {{ keyExists § }}',
    `"app/a" ; "/app/a" ; "//app//d/../a" ; "app/a@dc1" ; "app/a?ns=&partition=default@dc1" ; "app/empty" ; "app/d/" ; ""
    "app/d/x" ; "app/d/y/z" ; "app/__proto__" ; \`app/a b%20+#é~|"Flags":1\` ; "raw/binary"`,
  ),
  ...each(
    '{{ key § | sha256Hex }} {{ key § | base64Encode | md5sum }} {{ key § | len }}',
    '"raw/large" ; "raw/large-binary"',
  ),
  ...each(
    '{{ range ls § }}{{ .Key }},{{ end }} {{ range tree § }}{{ .Key }}={{ .Value | md5sum }},{{ end }}',
    '"" ; "/" ; "/@dc1" ; "app" ; "/app/" ; "app/a" ; "app//d" ; "app/d?partition=default@dc1" ; "raw" ; "none"',
  ),
  ...each(
    '{{ range safeLs "app/" }}{{ § }},{{ end }}',
    '. ; .Path ; .Flags ; .Session ; .LockIndex ; .CreateIndex ; printf "%T" .ModifyIndex ; eq .Flags 0',
  ),
  ...each(
    '{{ range service § }}{{ .Node }}:{{ .Status }},{{ end }}',
    `"" ; "none" ; "db" ; "db|any" ; "db" "warning,,passing" ; "db|critical" ; "db|maintenance" ; "b.db|any" ; "v1.2=x:y.db" ; "DB"
    "db@dc1" ; "db~f|any" ; "db?peer=x" ; "db?sameness-group=x" ; "b.db?partition=default&peer=x@dc1~f|any"`,
  ),
  ...each(
    '{{ range service "db|any" }}{{ § }},{{ end }}',
    `toJSON . ; .Weights ; .Weights.Passing ; .ServiceTaggedAddresses ; .ServiceTaggedAddresses.wan.Port ; .ServiceMeta.none
    .ServiceMeta.__proto__ ; .NodeMeta ; index .NodeTaggedAddresses "wan" ; join "," .Tags ; .Tags | contains "b" ; add .Port 1
    .Checks.AggregatedStatus ; printf "%T %T %T %T" .Tags .Checks .Weights .ServiceTaggedAddresses ; sprig_dict "a" . | toYAML`,
  ),
  ...each(
    '{{ range service "db" }}{{ range .Checks }}{{ § }}{{ end }}{{ end }}',
    '. ; .Output ; .Definition.Header.a ; .Definition.IntervalDuration',
  ),
  ...each(
    '{{ range $key, $all := service "db|any" | § }}{{ $key }}={{ len $all }} {{ printf "%T" $all }},{{ end }}',
    'byTag ; byPort ; byMeta "e" ; byMeta "n|int,m"',
  ),
  ...each(
    '{{ § | toJSON }}',
    `keyOrDefault "none" "d" ; keyExists "none" ; key "app/a" | parseInt ; safeTree "app" ; tree "none" ; tree "app" | byKey
    tree "app/" | explode ; service "none" ; service "db~_agent" | len ; connect "db" ; connect "none|any" ; services ; services | byTag
    services "?partition=default" "@dc1" ; nodes ; nodes "?partition=default@dc1" ; nodes "~f" | sprig_first ; node ; node "a" ; node "none"
    node "b?partition=default@dc1" ; datacenters ; datacenters true ; caRoots ; caLeaf ""`,
  ),
];
