import { expect, test } from '@jest/globals';
import { replying, Shop } from '../testing/shop.js';

const DOMAIN = { domain: 'shop.example.com' };
const isPrivate = (shop: Shop): boolean => shop.group().Meta?.['steppe_private_ports'] === 'http';

test.each([
  [DOMAIN, [], true],
  [{ ...DOMAIN, privatePort: false }, [], false],
  [{}, ['default'], true],
  [{}, ['other'], false],
  [{ port: 8080 }, ['default'], false],
])('a new app with %j, while the ingress serves %j, has a private port: %s', async (settings, Namespaces, expected) => {
  const shop = await Shop.create(settings);
  const status = await shop.api.get('/v1/steppe/ingress', {});
  shop.intercept['GET /v1/steppe/ingress'] = replying({ ...status, HasController: true, Namespaces });
  const { out } = await shop.succeed('deploy');
  expect([isPrivate(shop), out.includes("(only from the region's machines)")]).toEqual([expected, expected]);
});

test('a domain that is added later closes the port, unless the app has opened it', async () => {
  const shop = await Shop.deployed();
  expect((await shop.configure(DOMAIN).succeed('deploy')).out).toContain('privatePort changes from "default" to true');
  // Command lines of 0.5.0 drop the setting from the specification, and copy the job.
  const { settings, ...spec } = (await shop.record()).Releases[0]!.Spec!;
  await shop.forge({ ...spec, settings: { ...(settings as object), privatePort: undefined } });
  await shop.write({ 'server.js': '// 2' }).succeed('deploy');
  expect(isPrivate(shop)).toBe(true);
  expect((await shop.succeed('app status')).out).toMatch(/Addresses += https:\S+\nInstances += http:\S+ \(only from/);
  await shop.succeed('deploy -private-port=false');
  await shop.write({ 'server.js': '// 3' }).succeed('deploy');
  expect(shop.group().Meta?.['steppe_private_ports']).toBe('');
});

test.each([
  ['its agent does not run as root', 'its agent does not run as root'],
  [undefined, 'its agent lacks the fingerprinter'],
])(
  'a node that changes to the attribute %j keeps its instances with a warning, and gets no others',
  async (attribute, text) => {
    const shop = await Shop.create(DOMAIN);
    await shop.succeed('deploy');
    await shop.node.register({ 'nomad.private_ports': attribute });
    const { out, error } = await shop.succeed('app status');
    expect(error).toMatch(new RegExp(`open to everybody who reaches the node \\S+: ${text}`));
    expect(out).not.toContain('only from');
    expect((await shop.write({ 'server.js': '// 2' }).run('deploy')).error).toContain(
      'or -private-port=false for an app',
    );
  },
);
