import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { EtcdCluster, HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork, programOnPath, skipUnless } from '@steppe/testing';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { sampleJob } from '../api/scheduling-agent.js';
import { tlsFixture } from '../kit/agent-config.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer } from '../kit/configured-agent.js';
import { getJson } from '../kit/requests.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const describeWithEtcd = skipUnless(describe, HAS_ETCD, 'etcd is not installed');

describeWithEtcd('an external etcd', () => {
  const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
  const [address = ''] = etcd.addresses;
  beforeAll(() => etcd.start());
  afterAll(() => etcd.stop());

  const call = async <T>(path: string, body: object): Promise<T> =>
    (await fetch(`http://${address}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })).json() as T;
  const start = (text: string, at = address) =>
    embedServer(cluster, `insecure = true server { state { engine = "etcd" etcd { addresses = ["${at}"] ${text} } } }`);

  test('gets the keys below prefix, with a lease of lease_ttl', async () => {
    await start('prefix = "/own" lease_ttl = "77s"');
    const [key, range_end] = ['/own/global/', '/own/global0'].map((text) => btoa(text));
    const { kvs } = await call<{ kvs: { lease?: string }[] }>('kv/range', { key, range_end });
    const ID = kvs.find(({ lease }) => lease !== undefined)?.lease;
    expect(await call('lease/timetolive', { ID })).toMatchObject({ grantedTTL: '77' });
  });

  test('is reported as full by its quota', async () => {
    const { ask, clock } = await start('prefix = "/quota" quota = "1kB" compact_after = "0s"');
    await eventually(async () => {
      await clock.fire(10_000);
      expect((await ask('/v1/agent/health')).text).toContain('etcd is nearly full');
    });
  });

  test('loses its history after compact_after', async () => {
    const { clock, json } = await start('prefix = "/compact" compact_after = "10s" lease_ttl = "1h"');
    await json('/v1/jobs', { Job: sampleJob('web') });
    const { header } = await call<{ header: { revision: string } }>('kv/range', { key: btoa('a') });
    let rounds = 0;
    await eventually(async () => {
      // Less than the default of a minute.
      if ((rounds += 1) === 4) clock.shift(10_000);
      await json('/v1/jobs', { Job: sampleJob(`web-${rounds}`) });
      await clock.fire(10_000);
      expect(JSON.stringify(await call('kv/range', { key: btoa('a'), revision: header.revision }))).toContain(
        'compacted',
      );
    });
  });

  test('is reached with the configured certificates', async () => {
    const [ca, cert, key] = ['ca', 'server-global', 'server-global-key'].map((name) => readFileSync(tlsFixture(name)));
    const front = createServer({ ca, cert, key, requestCert: true, ALPNProtocols: ['h2'] }, (near) => {
      const far = connect(2_379, address.replace(/:.*/, ''));
      near.on('error', () => far.destroy()).pipe(far);
      far.on('error', () => near.destroy()).pipe(near);
    }).unref();
    await once(front.listen(0, '127.0.0.1'), 'listening');
    const tls = `ca_file = "${tlsFixture('ca')}" cert_file = "${tlsFixture('client')}" key_file = "${tlsFixture('client-key')}"`;
    const { json } = await start(`prefix = "/tls" ${tls}`, `127.0.0.1:${(front.address() as AddressInfo).port}`);
    expect(await json('/v1/jobs', { Job: sampleJob('web') })).toHaveProperty('EvalID');
    front.close();
  });

  // Last, because etcd then refuses the calls of the other tests.
  test('lets the configured user in, with the right password only', async () => {
    await call('auth/user/add', { name: 'root', password: 'right' });
    await call('auth/role/add', { name: 'root' });
    await call('auth/user/grant', { user: 'root', role: 'root' });
    await call('auth/enable', {});
    await expect(start('user = "root" password = "wrong"')).rejects.toThrow('authentication failed');
    await expect(start('user = "root" password = "right"')).resolves.toBeDefined();
  });
});

describeWithEtcd('a member of etcd that the server runs', () => {
  test('is the configured program, with its port, its timers and a forced version', async () => {
    const [host, program, started] = [
      ownLoopbackHost(),
      join(cluster.directory, 'etcd'),
      join(cluster.directory, 'arguments'),
    ];
    const script = `#!/bin/sh
      [ "$1" = --version ] && { echo "etcd Version: 3.99.0"; exit; }
      echo "$@" >${started}; exec ${programOnPath('etcd')} "$@"`;
    writeFileSync(program, script, { mode: 0o755 });
    const lead = async (etcd: string): Promise<void> => {
      const server = `bootstrap_expect = 1 raft_multiplier = 2 state { engine = "etcd" etcd { peer_port = 5649 ${etcd} } }`;
      const { url } = await cluster.addServer({ name: 'own', host, server }).start();
      await eventually(() => getJson(`${url}/v1/jobs`));
    };
    await lead('');
    await cluster.stop();
    // Without force_version, the step to an unknown version is refused.
    await lead(`program = "${program}" force_version = "3.99.0"`);
    await eventually(() => expect(readFileSync(started, 'utf8')).toMatch(/heartbeat-interval[ =]200\b/));
    const peer = connect(5_649, host);
    await once(peer, 'connect');
    peer.destroy();
  });
});
