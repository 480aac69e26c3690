import { expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { DEFAULT_NOTES } from './default-notes.js';

const BAN = NAMESPACE_WIRE.decode({ Name: 'team', Capabilities: { DisabledNetworkModes: ['host'] } }, 'Namespace');
const ROUTED = {
  Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
  Services: [{ Name: 'web', Provider: 'nomad', PortLabel: 'http', Tags: ['traefik.enable=true'] }],
};
const CI = { policies: ['deploy-team-web-3'] };
const WORD = { Env: { WORD: '${secret.db.word}' } };
const [FAILS, MAY_FAIL] = [['obstacle: A task does not start'], ['note: A task does not start']];
const SERVED = { served: ['team'] };
const UNFILTERED = { ...SERVED, unfiltered: new Set(['team/web']) };
const task = (fields: object) => ({ Tasks: [{ Name: 't', Driver: 'exec', ...fields }] });
const args = (...texts: readonly string[]) => ({ Config: { args: texts } });
const template = (EmbeddedTmpl: string) => ({ Templates: [{ Envvars: true, EmbeddedTmpl }] });

test.each<[{ Job?: object; [field: string]: unknown }, object, readonly string[]]>([
  [task({}), {}, []],
  [task({}), { namespaces: [BAN] }, ['note: Its namespace bans']],
  [{ Job: { Periodic: { Spec: '@daily' } } }, { namespaces: [BAN] }, ['obstacle: Its namespace bans']],
  [{}, { ...CI, jobs: [{ Namespace: 'team', ID: 'web/cron' }] }, []],
  [{}, { ...CI, jobs: [{ Namespace: 'team', ID: 'other' }] }, ['note: The CI token']],
  [{ Volumes: { a: { Type: 'csi', AccessMode: 'single-node-writer' } } }, {}, ['note: If the plugin']],
  [{ Networks: [{ Mode: 'bridge' }] }, { namespaces: [BAN] }, []],
  [ROUTED, {}, []],
  [ROUTED, SERVED, ['note: An upgraded node closes']],
  [ROUTED, UNFILTERED, ['obstacle: It has private ports', 'note: An upgraded node closes']],
  [{ ...ROUTED, Meta: { steppe_private_ports: '' } }, UNFILTERED, []],
  [task(args('${password}')), {}, ['obstacle: A task does not start']],
  [task({ Env: { WORD: '${secret.db.word}' } }), {}, ['obstacle: A task does not start']],
  [task({ ...WORD, Secrets: [{ Name: 'db' }] }), {}, MAY_FAIL],
  [task({ ...WORD, Secrets: [{ Name: 'db', Config: { error_on_missing_key: true } }] }), {}, []],
  [{ Meta: { word: '${secret.db.word}' }, ...task({}) }, {}, FAILS],
  [task(args('${DATABASE_URL}')), {}, MAY_FAIL],
  [task({ ...args('${level}'), ...template('A=1') }), {}, MAY_FAIL],
  [task(args('${meta.rack}')), { nodes: [{}] }, FAILS],
  [task(args('${attr.os}')), { nodes: [{}, { os: 'linux' }] }, MAY_FAIL],
  [task(args('${meta.rack}', '${NOMAD_ALLOC_ID}', '${HOME}', '-c', '${i}')), { nodes: [{ 'meta.rack': 'a' }] }, []],
  [task(args('${NOMAD_PORT_admin}')), {}, FAILS],
  [task(args('${NOMAD_META_flag}')), {}, FAILS],
  [{ ...ROUTED, ...task(args('${NOMAD_HOST_PORT_http}')) }, {}, []],
  [{ Job: { ParameterizedJob: { MetaOptional: ['flag'] } }, ...task(args('${NOMAD_META_FLAG}')) }, {}, []],
  [task({ ...args('${password}'), ...template('password=1 # a comment') }), {}, []],
  [task({ Artifacts: [{ GetterSource: 'http://example.com/a' }] }), {}, ['note: A download over']],
  [task(template('A=1#a comment')), {}, ['note: In a template']],
  [
    { Volumes: { a: { Type: 'csi', ReadOnly: true, MountOptions: { MountFlags: ['uid=1'] } } } },
    {},
    ['note: A job can only add'],
  ],
])('a group with %j in a region with %j gets %j', (group, facts, expected) => {
  const job = { ID: 'web', Namespace: 'team', ...group.Job, TaskGroups: [{ Name: 'g', ...group }] } as unknown as Job;
  const region = {
    jobs: [],
    ownNodes: [],
    policies: [],
    nodes: [],
    namespaces: [],
    served: [],
    ingressLacksSandbox: false,
    unfiltered: new Set<string>(),
    unreadable: [],
    ...facts,
  };
  const found = DEFAULT_NOTES.filter(({ applies }) => applies(job, region));
  expect(found.map(({ isObstacle, text }) => `${isObstacle === true ? 'obstacle' : 'note'}: ${text}`)).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  );
});
