import { eventually, jobSpec } from '@steppe/testing';
import type { ApiClient } from '../kit/api-client.js';
import { actions, pipelines } from './function-cases.js';

const ITEMS = {
  ['__proto__']: 'p',
  10: '1.0',
  9: '9007199254740993',
  empty: '',
  '😀': '<é\n"\0>',
  '\uffee': 'null',
  a: 'x',
};

/** Creates the variables and services that the cases read. */
export async function fillCluster(agent: ApiClient): Promise<void> {
  const Rules = 'namespace "default" { variables { path "shared/*" { capabilities = ["read", "list"] } } }';
  await agent.put('/v1/acl/policy/shared', { Name: 'shared', Rules, JobACL: { Namespace: 'default' } });
  const variables = {
    'shared/items': ITEMS,
    'shared/large': { text: 'é😀'.repeat(10_000) },
    'shared/a/b': { a: 'x' },
    'shared/a-b': { ['__proto__']: 'p', big: '9007199254740993', text: 'é😀 x' },
    'hidden/a': { a: 'x' },
  };
  for (const [Path, Items] of Object.entries(variables)) await agent.put(`/v1/var/${Path}`, { Path, Items });
  const service = { Provider: 'nomad', PortLabel: 'http', Address: '127.0.0.9' };
  const group = {
    Networks: [
      {
        ReservedPorts: [
          { Label: 'http', Value: 18_080 },
          { Label: 'admin', Value: 18_081 },
        ],
      },
    ],
    Services: [
      { ...service, Name: 'web', Tags: ['b', '😀', '\uffee', 'a', 'x.y=1'] },
      { ...service, Name: 'bare' },
      { ...service, Name: 'bare', PortLabel: 'admin' },
    ],
  };
  await agent.put('/v1/jobs', { Job: jobSpec('services', { group }) });
  await eventually(async () => {
    for (const [name, count] of Object.entries({ web: 1, bare: 2 })) {
      if ((await agent.json<unknown[]>(`/v1/service/${name}`)).length < count)
        throw new Error(`${name} is not registered`);
    }
  });
}

/** IDs, indexes and times differ between the agents. */
const NO_IDS = 'regexReplaceAll "[0-9a-f]{8}-[0-9a-f-]{27}" "ID"';
const NO_NUMBERS = 'print | regexReplaceAll " [-+][0-9]{4} .+" " ZONE" | regexReplaceAll "[0-9][0-9.]*" "0"';

const METADATA =
  pipelines(`. ; .Namespace ; .Path ; .CreateIndex ; .ModifyIndex ; .CreateTime ; .ModifyTime ; .ModifyTime.Time
  .CreateTime.Time.Unix ; .CreateTime.Time.UTC.Format "2006-01-02" ; printf "%d %[1]T" .CreateTime ; toJSON . ; toYAML . ; gt .ModifyTime 0`);

export const CLUSTER_CASES: readonly string[] = [
  ...actions(
    ['with nomadVar "shared/items" }}{{ § }}{{ end'],
    pipelines(`. ; .Keys ; .Values ; .Tuples ; .ItemsMap ; len . ; .__proto__ ; .none ; .constructor ; index . "9" ; .a.Key ; .a.Value
      .a.String ; .a.Metadata.Path ; .a.Parent.Path ; .Parent.Items ; toJSON .ItemsMap ; toYAML . ; toTOML . ; toJSON .Tuples ; toJSON .Values
      toJSON .a ; toJSON . ; printf "%T %T %T %T" . .a .Values .Tuples ; printf "%q" .a ; not .empty ; sprig_default "d" .empty
      sprig_quote .a ; sprig_int (index . "9") ; print .a .a ; eq .a .a ; range $k, $v := . }}{{ $k }}={{ $v }},{{ end
      range .Tuples }}{{ .K }}={{ .V }},{{ end`),
  ),
  ...actions(
    [
      `with nomadVar "shared/a/b" }}{{ with .Metadata }}{{ § | ${NO_NUMBERS} }}{{ end }}{{ end`,
      `range nomadVarList "shared/a/" }}{{ § | ${NO_NUMBERS} }}{{ end`,
    ],
    METADATA,
  ),
  ...actions(
    [`with nomadVar "shared/a/b" }}{{ § | ${NO_NUMBERS} }}{{ end`],
    ['toJSON .Parent', '.Parent.Metadata', '.Parent.ModifyTime'],
  ),
  ...actions(
    pipelines(`
    nomadVar "shared/large" ; nomadVar "shared/a-b" | toJSON ; nomadVar "shared/a-b" | toUnescapedJSON
    nomadVar "/shared/a/b@default" ; nomadVar "shared/a/b@default.one" ; nomadVar ""
    nomadVarExists "shared/items" ; nomadVarExists "shared/none" ; nomadVarList ; nomadVarList "shared/a" ; nomadVarList "shared/a/"
    nomadVarList "hidden" | toJSON ; nomadVarListSafe "shared@default" ; nomadServices | toJSON ; range nomadServices }}{{ . }}{{ .Name }}{{ .Tags }}{{ end
    nomadService "web" | byTag | len`),
  ),
  ...actions(
    [`nomadService § | toJSON | ${NO_IDS}`],
    pipelines('"web" ; "bare" ; "none" ; "a.web" ; "x.y=1.web" ; "c.web" ; "web@one" ; 1 "key" "web"'),
  ),
  ...actions(
    [`range nomadService "web" }}{{ § | print | ${NO_IDS} }}{{ end`],
    pipelines(
      '. ; .ID ; .Name ; .Node ; .Address ; .Port ; .Datacenter ; .Tags ; .JobID ; .AllocID ; join "," .Tags ; printf "%+v" . ; toYAML .',
    ),
  ),
];
