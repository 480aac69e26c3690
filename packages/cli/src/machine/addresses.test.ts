import { describe, expect, test } from '@jest/globals';
import { BUILD } from '@steppe/agent-core';
import { settingsOf } from '@steppe/setup/internal';
import { chooseForFirstServer, chooseForJoiningMachine, joiningRoleOf, serversOf } from './addresses.js';

/** A machine that reaches the hosts `reaches`, and is reached at the hosts `reachedAt`. A host may have a port. */
function context({
  cards = ['10.0.0.5'],
  resolvedAddresses = ['198.51.100.5'],
  reaches = [''],
  reachedAt = [''],
  flags = {},
}) {
  const has = (list: string[], host: string, port: number) => list.includes(host) || list.includes(`${host}:${port}`);
  const addresses = cards.flatMap((card, index) =>
    card.split(' ').map((address) => ({ device: `eth${index}`, address })),
  );
  return {
    flags,
    resolvedAddresses,
    addresses,
    sshAddress: addresses[0]?.address ?? '',
    probe: {
      dial: (targets: readonly { host: string; port: number }[]) =>
        Promise.resolve(
          new Map(
            targets
              .filter(({ host, port }) => has(reaches, host, port))
              .map((each) => [each, addresses.at(-1)?.address ?? '']),
          ),
        ),
      findClosed: (_: string, host: string, ports: readonly number[]) =>
        Promise.resolve(ports.filter((port) => !has(reachedAt, host, port))),
    },
  };
}

const servers = (address: string, tags = {}) =>
  serversOf([{ Name: 'one.global', Port: 4648, Tags: { https_addr: `${address}:4646`, port: '4647', ...tags } }]);
const inCloud = servers('10.0.0.1', { outer_addr: '198.51.100.1' });
const outside = { cards: ['203.0.113.5'], resolvedAddresses: ['203.0.113.5'], reachedAt: ['203.0.113.5'] };

describe('the first server', () => {
  test('records both addresses behind NAT', async () => {
    expect(await chooseForFirstServer(context({ reachedAt: ['198.51.100.5'] }))).toEqual({
      flags: { address: '10.0.0.5', 'outer-address': '198.51.100.5' },
    });
  });

  test('listens on its card if -address is that of NAT', async () => {
    const { flags } = await chooseForFirstServer(context({ flags: { address: '198.51.100.5' } }));
    expect(flags).toEqual({ address: '198.51.100.5', bind: '10.0.0.5' });
  });

  test('is refused with an -address that nothing leads to', async () => {
    await expect(chooseForFirstServer(context({ flags: { address: '10.0.0.77' } }))).rejects.toThrow(
      'has 10.0.0.5, and not',
    );
  });

  test.each(['2001:DB8:0::05', '[2001:db8::5]'])('takes its own address in the spelling %s', async (address) => {
    const given = context({ cards: ['2001:db8::5'], resolvedAddresses: ['2001:db8::5'], flags: { address } });
    expect((await chooseForFirstServer(given)).flags).toEqual({ address });
  });

  test('prefers IPv4, and adds IPv6 only for a workstation that needs it', async () => {
    const both = { cards: ['2001:db8::5 192.0.2.5'], resolvedAddresses: ['2001:db8::5'] };
    expect(await chooseForFirstServer(context({ ...both, reachedAt: ['192.0.2.5', '2001:db8::5'] }))).toEqual({
      flags: { address: '192.0.2.5' },
    });
    expect(await chooseForFirstServer(context({ ...both, reachedAt: ['2001:db8::5'] }))).toEqual({
      flags: { address: '192.0.2.5', 'outer-address': '2001:db8::5' },
    });
  });

  test('stays off its public card if -address is private', async () => {
    const flags = { address: '10.0.0.5' };
    expect(await chooseForFirstServer(context({ ...outside, cards: ['203.0.113.5', '10.0.0.5'], flags }))).toEqual({
      flags,
      warning: expect.stringMatching(/cannot reach 10.0.0.5:4646.* -outer-address=203.0.113.5/),
    });
  });

  test('warns of a firewall', async () => {
    expect((await chooseForFirstServer(context({}))).warning).toMatch(/cannot reach 198.51.100.5:4646. Allow .* NAT/);
  });
});

describe('a machine that joins', () => {
  test.each(['client', 'server'] as const)('as a %s prefers the inner addresses', async (role) => {
    const given = context({ reaches: ['10.0.0.1', '198.51.100.1'], reachedAt: ['10.0.0.5', '198.51.100.5'] });
    expect(await chooseForJoiningMachine(given, inCloud, role)).toEqual({
      flags: { address: '10.0.0.5', 'outer-address': '198.51.100.5' },
      via: { host: '10.0.0.1', port: 4646 },
    });
  });

  test('as a client outside takes the outer address of a server', async () => {
    expect(
      await chooseForJoiningMachine(context({ ...outside, reaches: ['198.51.100.1'] }), inCloud, 'client'),
    ).toEqual({
      flags: { address: '203.0.113.5', 'outer-address': '203.0.113.5' },
      via: { host: '198.51.100.1', port: 4646 },
    });
  });

  test.each([
    [['198.51.100.1', '10.0.0.1'], '10.0.0.5'],
    [['198.51.100.1'], '198.51.100.5'],
  ])('that reaches %j of a server which advertises its NAT takes the address %s', async (reaches, address) => {
    const given = context({ reaches, reachedAt: ['10.0.0.5', '198.51.100.5'] });
    const { flags } = await chooseForJoiningMachine(
      given,
      servers('198.51.100.1', { inner_addr: '10.0.0.1' }),
      'client',
    );
    expect(flags.address).toBe(address);
  });

  test.each(['client', 'server'] as const)('as a %s behind its own NAT takes its outer address', async (role) => {
    const given = context({ reaches: ['203.0.113.1'], reachedAt: ['198.51.100.5'] });
    expect((await chooseForJoiningMachine(given, servers('203.0.113.1'), role)).flags).toEqual({
      address: '198.51.100.5',
      bind: '10.0.0.5',
      'outer-address': '198.51.100.5',
    });
  });

  test('needs only the API of a server that closes its ports', async () => {
    const given = context({ reaches: ['10.0.0.1:4646'], reachedAt: ['10.0.0.5'] });
    await expect(chooseForJoiningMachine(given, servers('10.0.0.1'), 'server')).rejects.toThrow(
      '10.0.0.1:4647, 10.0.0.1:4648.',
    );
    expect(
      (await chooseForJoiningMachine(given, servers('10.0.0.1', { closed_ports: '1' }), 'server')).via,
    ).toBeDefined();
  });

  test('is refused if the servers have recorded no address that it reaches', async () => {
    await expect(chooseForJoiningMachine(context(outside), servers('10.0.0.1'), 'client')).rejects.toThrow(
      /NAT.*-outer-address=/,
    );
  });

  test('is refused as a server outside the network of the others', async () => {
    await expect(
      chooseForJoiningMachine(context({ ...outside, reaches: ['198.51.100.1'] }), inCloud, 'server'),
    ).rejects.toThrow(/NAT[^]*steppe machine add -address=198.51.100.1 -bind=10.0.0.1 USER@198.51.100.1/);
  });

  test('is refused as a server that no server reaches, and only warned as a client', async () => {
    const given = context({ reaches: ['10.0.0.1'], reachedAt: ['10.0.0.5:4647', '10.0.0.5:4648'] });
    await expect(chooseForJoiningMachine(given, inCloud, 'server')).rejects.toThrow(
      /at 10.0.0.5:4649, 198.51.100.5:4647[^]*NAT.*-address=198.51.100.5 -bind=10.0.0.5/,
    );
    expect((await chooseForJoiningMachine(given, inCloud, 'client')).warning).toContain('ports of its tasks');
  });

  test('gets no new flags for a further server while it has the programs of another version', () => {
    const client = settingsOf({}, { name: 'one', address: '10.0.0.5' });
    const roleWith = (version: string) => joiningRoleOf(true, { server: undefined, client, current: `${version}_0` });
    expect([roleWith('0.5.0'), roleWith(BUILD.steppeVersion)]).toEqual(['member', 'server']);
  });

  test('keeps its addresses if it is a member', async () => {
    expect(await chooseForJoiningMachine(context({}), inCloud, 'member')).toEqual({ flags: {} });
  });
});
