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
  [task({ Env: { WORD: '${secret.db.word}' }, Secrets: [{ Name: 'db' }] }), {}, []],
  [{ Meta: { word: '${secret.db.word}' } }, {}, ['obstacle: A task does not start']],
  [task(args('${DATABASE_URL}')), {}, ['note: The config of a task refers']],
  [task(args('${NOMAD_PORT_http}', '${meta.rack}', '${HOME}', '-c', '${i}')), {}, []],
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
    policies: [],
    nodes: [],
    namespaces: [],
    served: [],
    ingressLacksSandbox: false,
    unfiltered: new Set<string>(),
    ...facts,
  };
  const found = DEFAULT_NOTES.filter(({ applies }) => applies(job, region));
  expect(found.map(({ isObstacle, text }) => `${isObstacle === true ? 'obstacle' : 'note'}: ${text}`)).toEqual(
    expected.map((text) => expect.stringContaining(text)),
  );
});
