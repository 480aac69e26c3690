import { expect, test } from '@jest/globals';
import { jobSpec } from '@steppe/testing';
import { jobSupport } from './job-support.js';

const job = (task: object, group: object = {}) =>
  jobSpec('web', { group: { Name: 'app', ...group }, task: { Driver: 'docker', Config: { image: 'web' }, ...task } });
const template = (EmbeddedTmpl: string, more: object = {}) => ({
  Templates: [{ EmbeddedTmpl, DestPath: 'local/a', ...more }],
});

test('a job with supported features has no findings', () => {
  expect(jobSupport(job(template('{{ env "A" | toUpper }}')))).toEqual({
    failures: [],
    ignored: [],
    changed: [],
    needs: [],
  });
});

test.each([
  ['failures', 'driver "qemu"', job({ Driver: 'qemu' })],
  ['failures', 'has no setting "imag"', job({ Config: { imag: 'web' } })],
  ['failures', 'isolation', job({ Config: { image: 'web', isolation: 'hyperv' } })],
  ['failures', 'function "peerings"', job(template('[[ peerings ]]', { LeftDelim: '[[', RightDelim: ']]' }))],
  ['failures', 'function "plugin"', job(template('{{ plugin "a" }}'))],
  ['failures', 'device (group "app")', job({ Resources: { Devices: [{ Name: 'gpu' }] } })],
  ['failures', 'Job.Priority', { ...job({}), Priority: 'high' }],
  ['ignored', 'cpuset_cpus', job({ Config: { image: 'web', cpuset_cpus: '0' } })],
  ['ignored', 'Job.Novelty', { ...job({}), Novelty: true }],
  ['ignored', 'no CONSUL_TOKEN', job({ Identities: [{ Name: 'consul_default', Audience: ['consul.io'] }] })],
  ['needs', 'Consul, if a proxy', job({}, { Services: [{ Name: 'web' }] })],
  ['needs', 'host network "lan"', job({}, { Networks: [{ DynamicPorts: [{ Label: 'a', HostNetwork: 'lan' }] }] })],
  ['needs', 'Vault', job({ Vault: {} })],
  ['needs', 'Consul, for templates', job(template('{{ keyOrDefault "a" "b" }}'))],
  ['needs', 'use_client_consul_token', job(template('{{ service "db" }}'))],
  ['needs', 'a smaller job file', job({ User: 'a'.repeat(2_000) })],
  ['changed', 'disconnect.lost_after', job({}, { MaxClientDisconnect: 6e10 })],
  ['needs', 'vault.default_identity', job({ Vault: { Policies: ['db'] } })],
  [
    'needs',
    'allow_privileged',
    job({ Config: { image: 'a', privileged: true }, CSIPluginConfig: { ID: 'a', Type: 'node' } }),
  ],
  ['needs', 'DNS', job({ Env: { DB: 'db.service.consul' } })],
  ['needs', 'host volume "db"', job({}, { Volumes: { a: { Name: 'a', Type: 'host', Source: 'db' } } })],
] as const)('the %s name %s', (field, text, json) => {
  const support = jobSupport(json);
  expect(support[field]).toContainEqual(expect.stringContaining(text));
  expect(support.failures.length > 0).toBe(field === 'failures');
});
