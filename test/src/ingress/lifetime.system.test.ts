// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { SHOP, testFirstDay } from './first-day.js';
import { IngressCluster, ROOTS, whyNoIngress } from './ingress-cluster.js';

const cluster = new IngressCluster();
const { reader } = cluster;
const reason = whyNoIngress();
const PRIVATE = 'shop/call/shop.default.app.nomad:4680';
const steppe = (line: string) => cluster.steppe(line);
const serving = async (work: () => Promise<unknown>) => expect(await cluster.during('shop', work)).toEqual(['two']);
const nodeId = async (name: string) => new RegExp(`^(\\w+) .* ${name} `, 'm').exec(await steppe('node status'))?.[1];

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the ingress of three servers', () => {
  beforeAll(async () => {
    await cluster.start({ hasThreeServers: true });
    await Promise.all([cluster.joinClient('client-1'), cluster.startPebble()]);
  });
  afterAll(() => cluster.hosts.remove());

  testFirstDay(cluster);

  test('serves while the app gets sticky sessions, another check and other domains', async () => {
    await serving(() => cluster.deploy('shop', 'two', { ...SHOP, sticky: true }));
    expect(new Set((await cluster.visit('shop/port/[1-6]', `-b ''`)).split(' 200')).size).toBe(1);
    const domain = SHOP.domain.toReversed();
    await serving(() => cluster.deploy('shop', 'two', { ...SHOP, domain, canary: false }));
    await serving(() => cluster.deploy('shop', 'two', { ...SHOP, checkPath: '/health/deep' }));
  });

  test('keeps a domain for its owner, until an operator shares it, all during a slow upload', async () => {
    const upload = cluster.visit('shop', `--limit-rate 1k -H Expect: --data-binary @<(head -c 68000 /dev/zero)`);
    await cluster.point('10.0.0.21', 'blog');
    const first = (name: string, rule: string) => [
      `http.routers.${name}.rule=${rule}`,
      `http.routers.${name}.priority=9999`,
    ];
    await serving(async () => {
      await steppe('namespace apply team; steppe ingress enable -namespace=team');
      await expect(cluster.deploy('copy', 'copy', { domain: 'shop.example.com', namespace: 'team' })).rejects.toThrow(
        'belongs to an app of another namespace',
      );
      await cluster.runTagged('default', 'docs', [
        'http.routers.web.rule=Host(`shop.example.com`) && PathPrefix(`/docs`)',
      ]);
      await cluster.runTagged('team', 'broken', ['http.services.web.loadbalancer.unknown={{']);
      const output = await cluster.runTagged('team', 'shop', [
        ...first('web', 'Host(`blog.example.com`) || Host(`SHOP.example.com`)'),
        ...first('all', 'PathPrefix(`/`)'),
        ...first('wildcard', 'Host(`*.example.com`)'),
        ...first('open', 'Path(`/`)) || (Path(`/x`)'),
        'tcp.routers.raw.rule=HostSNI(`shop.example.com`)',
        'tcp.routers.any.rule=HostSNI(`*`)',
        'tcp.routers.any.tls=true',
        'tcp.routers.raw.tls.passthrough=true',
      ]);
      expect(output).toContain('steppe ingress allow -namespace=team shop.example.com');
      await cluster.untilVisit('blog', /^shop$/);
      await cluster.untilVisit('shop/docs', /^docs$/);
      expect(await cluster.visit('shop')).toBe('two');
      await steppe('ingress allow -namespace=team www.example.com');
      await cluster.untilVisit('www', /^shop$/);
      await steppe('ingress allow -namespace=team -remove www.example.com');
      await cluster.untilVisit('www', /^two$/);
      await steppe('ingress disable -namespace=team');
    });
    expect(await upload).toBe('two');
  });

  test('replaces a certificate that was deleted, and prefers a wildcard of the team', async () => {
    const before = await cluster.readCertificate('shop');
    await cluster.run(
      `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -addext 'subjectAltName=DNS:*.example.com' -keyout own.key -out own.pem; cat own.pem >> ${ROOTS}`,
    );
    await steppe(
      `var purge -namespace=steppe-ingress certificates/issued/$(printf shop.example.com | sha256sum | cut -c1-16)`,
    );
    await eventually(async () => {
      const now = await cluster.readCertificate('shop');
      expect([now === before, now]).toEqual([false, expect.stringContaining('DNS:shop.example.com')]);
    });
    await serving(async () => {
      const renewed = await cluster.readCertificate('shop');
      await steppe('ingress certificate add own.key own.pem');
      await eventually(async () => expect(await cluster.readCertificate('shop')).toContain('DNS:*.example.com'));
      expect(await cluster.readCertificate('tenant', '10.0.0.21')).toContain('DNS:*.example.com');
      expect(await steppe('ingress certificate list')).toMatch(/\*\.example\.com +own[^]*shop\.example\.com +ACME/);
      await steppe(`ingress certificate remove '*.example.com'`);
      await eventually(async () => expect(await cluster.readCertificate('shop')).toBe(renewed));
    });
  });

  test('serves through a rolling restart of the servers, and is idle afterwards', async () => {
    await serving(async () => {
      for (const server of ['server-1', 'server-2', 'server-3']) {
        await cluster.stopAgent(server);
        await reader.on(server, 'steppe start');
        await reader.on('workstation', 'steppe var put -force restarted a=b');
      }
    });
    const monitor = `curl -skN -m 5 -H "X-Nomad-Token: $(cat /run/shared/management.token)" 'https://10.0.0.21:4646/v1/agent/monitor?log_level=debug&plain=true'`;
    await eventually(async () =>
      expect(await cluster.run(`env ${monitor} || test $? = 28`)).not.toMatch(/\/v1\/(?:steppe|service|var)/),
    );
  });

  test('keeps its routes without servers, also when its programs restart', async () => {
    await serving(async () => {
      await cluster.stopAgent('server');
      await reader.on('client-1', `kill -9 $(ss -xlp | sed -n 's/.*catalog.sock.*pid=\\([0-9]*\\).*/\\1/p')`);
    });
    await reader.on('client-1', 'pkill -9 -x traefik');
    await cluster.untilVisit('shop', /^two$/);
    await reader.on('server', 'steppe start');
    await reader.on('workstation', 'steppe var put -force restarted a=c');
  });

  test('outlasts a mistyped program, and is enabled again while it stops', async () => {
    await serving(() =>
      expect(steppe('ingress enable -program=/missing')).rejects.toThrow('The ingress stays as it is'),
    );
    // The Traefik of the tests is older than the one that the manual names.
    expect((await steppe('ingress disable; steppe ingress enable')).match(/Warning.*/g)).toEqual([
      expect.stringContaining('has known security holes'),
    ]);
    expect(await cluster.visit('shop')).toBe('two');
  });

  test('finds out which Traefik runs, and does not restart for the same one', async () => {
    expect(await steppe('doctor || true')).toMatch(/jobs\.traefik[^]*runs Traefik 3\./);
    await serving(async () => expect(await steppe('ingress enable -update')).toContain('already runs'));
  });

  test('has settings for time limits, trusted proxies and memory', async () => {
    const visitor = () => cluster.visit('shop/visitor', `-H 'X-Forwarded-For: 192.0.2.7'`);
    expect(await visitor()).toBe('10.0.0.2');
    await steppe('ingress enable -read-timeout=4s -response-timeout=4s -trusted-proxies=10.0.0.0/29 -memory=700');
    const slowly = '--limit-rate 1k -H Expect: --data-binary @<(head -c 20000 /dev/zero)';
    expect(
      await Promise.all([
        visitor(),
        cluster.visit('shop/late/20000'),
        cluster.visit('shop/stream/6000'),
        cluster.visit('shop', slowly).catch(String),
      ]),
    ).toEqual(['192.0.2.7, 10.0.0.2', 'Gateway Timeout 504', 'begin end', expect.not.stringMatching(/^two$/)]);
  });

  test('moves to another pool with its settings and certificates, while the private address answers', async () => {
    await cluster.run(
      `echo 'node_pool "edge" {}' | steppe node pool apply -; steppe join-token create -role=client -node-pool=edge`,
    );
    await cluster.joinClient('client-2');
    const certificate = await cluster.readCertificate('shop');
    const [instance] = await cluster.listInstances('shop');
    const move = async () => expect(await steppe('ingress enable -node=client-2')).toContain('client-2 (10.0.0.22)');
    expect(await cluster.underLoad(PRIVATE.replace('shop', `http://${instance}`), move, { from: 'server-1' })).toEqual([
      'two',
    ]);
    expect(await cluster.readCertificate('shop', '10.0.0.22')).toBe(certificate);
    expect(await steppe('job inspect -namespace=steppe-ingress steppe-ingress')).toMatch(
      /trustedIPs=10\.0\.0\.0\/29[^]*"MemoryMB": 700/,
    );
    expect((await steppe('volume status -type=host -namespace=steppe-ingress')).match(/certificates/g)).toHaveLength(1);
  });

  test('is named before a drain, and moves away from a node that is gone', async () => {
    const certificate = await cluster.readCertificate('shop', '10.0.0.22');
    const node = await nodeId('client-2');
    await reader.on('client-2', 'systemctl poweroff');
    expect(await steppe(`node drain -enable -detach ${node}`)).toContain('The drain stops the ingress');
    await steppe(`node evict ${node}`);
    await expect(steppe('ingress enable')).rejects.toThrow('Pass -node');
    await steppe('ingress enable -node=client-1');
    expect([await cluster.visit(PRIVATE), await cluster.readCertificate('shop')]).toEqual(['two', certificate]);
    // The name `typo` is ordered again on each node.
    expect(await cluster.run('grep -c "accounts in memory" /run/pebble.log')).toBe('1\n');
  });
});
