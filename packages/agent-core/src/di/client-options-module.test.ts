import { expect, test } from '@jest/globals';
import { ExecOptions, FingerprintOptions, NodeDriverOptions } from '@steppe/client/di';
import { devAgentConfig, type AgentSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { Container } from 'inversify';
import { clientOptionsModule } from './client-options-module.js';
import { AgentAddresses } from './tokens.js';

/** The options of an agent that is not a development agent, unless `devMode` says so. */
function optionsOf(settings: AgentSettings, devMode = false): Container {
  const container = new Container();
  const plain = { client: { options: { 'driver.raw_exec.enable': '' } } };
  const config = devAgentConfig(plain, settings);
  const client = { ...config.client, networkInterface: settings.client?.networkInterface ?? '' };
  container.bind(AgentConfig).toConstantValue({ ...config, client, devMode });
  container.bind(AgentAddresses).toConstantValue({ http: '', rpc: '' } as AgentAddresses);
  container.load(clientOptionsModule);
  return container;
}

const rawExec = (config = {}) => ({ plugin: [{ name: 'raw_exec', config: { enabled: true, ...config } }] });
const ALL = ['process', 'thread', 'sandbox'];

test.each<[AgentSettings, boolean, readonly string[]]>([
  [{}, false, ['sandbox']],
  [{}, true, ALL],
  [rawExec(), false, ALL],
  [rawExec({ denied_host_uids: '0' }), false, ['sandbox']],
  [{ ...rawExec(), client: { options: { 'driver.denylist': 'raw_exec' } } }, false, ['sandbox']],
  [{ plugin: [{ name: 'node', config: { allowed_isolation: ['thread'] } }] }, false, ['thread']],
])('with %j and -dev %s, the node driver allows %j', (settings, devMode, modes) => {
  expect(optionsOf(settings, devMode).get(NodeDriverOptions).allowedIsolation).toEqual(modes);
});

test('sandboxes have the strict seccomp filter by default', () => {
  expect(optionsOf({}).get(ExecOptions).seccomp).toBe('strict');
});

const EVERYWHERE = { bindAddr: '0.0.0.0', advertise: { http: '10.0.0.1', rpc: '10.0.0.1', serf: '10.0.0.1' } };

test.each<[AgentSettings, string | undefined]>([
  [{ bindAddr: '10.0.0.1' }, '10.0.0.1'],
  [{ bindAddr: '10.0.0.1', client: { options: { 'network.own_address': 'false' } } }, undefined],
  [EVERYWHERE, undefined],
  [{ ...EVERYWHERE, client: { networkInterface: 'eth0' } }, '10.0.0.1'],
])('with %j, ports prefer the address %s', (settings, address) => {
  expect(optionsOf(settings).get(FingerprintOptions).ownAddresses?.[0]).toBe(address);
});
