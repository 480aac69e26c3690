import { expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { ACME_FLAGS, type IngressCluster } from './ingress-cluster.js';

export const SHOP = { count: 2, domain: ['shop.example.com', 'typo.example.com', 'www.example.com'] };

/** Leaves the app `shop` with the version `two`. Nothing leads to the name `typo`. */
export function testFirstDay(cluster: IngressCluster): void {
  test('gets the certificate of one domain, although another has no address', async () => {
    await cluster.point('10.0.0.21', 'shop', 'www');
    await Promise.all([
      cluster.steppe(`ingress enable -node=client-1 ${ACME_FLAGS}`),
      cluster.deploy('shop', 'one', { ...SHOP, domain: SHOP.domain.slice(0, 2) }),
    ]);
    await cluster.untilVisit('shop', 'one');
    expect(await cluster.readCertificate('shop')).toMatch(/\n +DNS:shop\.example\.com\n$/);
    expect((await cluster.steppe('app status -name=shop')).match(/Warning: .*/g)).toEqual([
      expect.stringContaining('typo.example.com has no certificate'),
    ]);
  });

  test('tells doctor which Traefik it runs', async () => {
    expect(await cluster.run('steppe doctor || true')).not.toContain('the version of Traefik is unknown');
  });

  test('has its own default certificate, so that Traefik generates no key at each change', async () => {
    const presented = 'openssl s_client -connect 10.0.0.21:443 </dev/null 2>/dev/null | openssl x509 -noout -subject';
    expect(await cluster.run(presented)).toContain('no-certificate.invalid');
  });

  test('passes on a semicolon in a query', async () => {
    expect(await cluster.visit('shop/query/?q=a;b')).toBe('a;b');
  });

  test('adds a domain with new code, without a failed request or an order of its own accord', async () => {
    expect(await cluster.during('shop', () => cluster.deploy('shop', 'two', SHOP))).toEqual(['one', 'two']);
    await cluster.untilVisit('www', 'two');
    const orders = await cluster.countOrders();
    const log = await cluster.steppe('job logs -namespace=steppe-ingress -task=controller steppe-ingress');
    expect(orders).toBeLessThanOrEqual(log.match(/example\.com/g)?.length ?? 0);
  });

  test('sends requests only to healthy instances, and answers 503 without one', async () => {
    const [first = '', second = ''] = await cluster.listInstances('shop');
    await cluster.callInstance(`${first}/status/500`);
    await cluster.untilVisit('shop/port/[1-4]', new RegExp(`^(?:${second.split(':')[1]}(?: 200)?){4}$`));
    await cluster.callInstance(`${second}/status/500`);
    await cluster.untilVisit('shop', / 503$/);
    for (const each of [first, second]) await cluster.callInstance(`${each}/status/200`);
    await eventually(async () => expect(new Set((await cluster.visit('shop/port/[1-4]')).split(' 200')).size).toBe(2));
  });

  test('has a private address for the app, which only nodes can use', async () => {
    await cluster.untilVisit('shop/call/shop.default.app.nomad:4680', /^two$/);
    const host = `-H 'Host: shop.default.app.nomad'`;
    expect(await cluster.reader.on('server-1', `curl -s ${host} 10.0.0.21:4680`)).toBe('Forbidden');
    for (const target of ['10.0.0.21:4680', ...(await cluster.listInstances('shop')).slice(0, 1)])
      expect(await cluster.reader.refused('workstation', `curl -sS -m 1 ${target}`)).toContain('(28)');
    expect(await cluster.visit('shop', host)).toMatch(/ 404$/);
  });
}
