import { describe, expect, test } from '@jest/globals';
import type { Member } from '@steppe/domain';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { exampleSettings } from '../testing/example-settings.js';
import { ClientJoiner } from './client-joiner.js';
import { ServerJoiner } from './server-joiner.js';

const { settings } = exampleSettings();

const byHand = (ServiceAddress: string, ServicePort = 4648) => ({ ServiceID: 'nomad', ServiceAddress, ServicePort });
const ofNomad = (host: string) => ({ ...byHand(host), ServiceID: '_nomad-server-abc' });
const ofSteppe = (host: string, region = 'one') => ({ ...ofNomad(host), ServiceMeta: { 'steppe-region': region } });

/** A catalog by datacenter, in which `dc1` is the local one. */
function exampleCatalog(entries: Record<string, unknown>) {
  const paths: string[] = [];
  const read = async (path: string): Promise<unknown> => {
    paths.push(path);
    if (path === '/v1/catalog/datacenters') return Object.keys(entries);
    const found = entries[new URL(path, 'http://consul').searchParams.get('dc') ?? 'dc1'];
    if (found instanceof Error) throw found;
    return found;
  };
  return { paths, read, closeAfter: async () => undefined };
}

describe('a client', () => {
  function create(entries: Record<string, unknown>) {
    const [client, logger] = [exampleCatalog(entries), new RecordingLogger()];
    const joiner = new ClientJoiner({ settings, region: 'one' }, { client, clock: new SimClock(), logger });
    const search = () => joiner.find(new AbortController());
    const groups = async (): Promise<readonly (readonly string[])[]> => {
      const all = [];
      for await (const group of search()) all.push(group);
      return all;
    };
    return { client, groups, logger, search };
  }

  test("gets its region's servers, first those of the local datacenter", async () => {
    const { client, groups, search } = create({
      dc1: [ofSteppe('10.0.0.9', 'two'), { ...byHand(''), Address: 'node.example' }, ofSteppe('fd00::1')],
      down: new Error('no path to datacenter'),
      dc2: [ofSteppe('10.0.0.2')],
    });
    await search().next();
    expect(client.paths).toEqual(['/v1/catalog/service/nomad?near=_agent&tag=rpc&stale']);
    expect(await groups()).toEqual([['[fd00::1]:4648', 'node.example:4648'], ['10.0.0.2:4648']]);
  });

  test('skips the servers of Nomad, and says so once', async () => {
    const { groups, logger } = create({ dc1: [ofNomad('10.0.0.8'), ofSteppe('10.0.0.2')] });
    for (let attempt = 0; attempt < 3; attempt += 1) expect(await groups()).toEqual([['10.0.0.2:4648']]);
    expect(logger.lines).toHaveLength(1);
    expect(JSON.stringify(logger.lines)).toMatch(/ignoring Nomad servers.*10.0.0.8:4648.*server_service_name/);
  });

  test('skips invalid addresses, and tries a limited number', async () => {
    const invalid = [byHand('a/b'), byHand(''), byHand('10.0.0.1', 0), byHand('10.0.0.1', 1.5), byHand('a', 70_000)];
    expect(await create({ dc1: invalid }).groups()).toEqual([[]]);
    const many = Array.from({ length: 5_000 }, (_, at) => byHand('10.0.0.1', at + 1));
    expect((await create({ dc1: many }).groups()).flat()).toHaveLength(32);
  });

  test.each([[{}], [[null]], [[{ ...byHand('a'), ServicePort: '1' }]], ['text']])(
    'logs the malformed response %j once',
    async (dc1) => {
      const { groups, logger } = create({ dc1 });
      expect([await groups(), await groups()]).toEqual([[], []]);
      expect(logger.lines).toHaveLength(1);
      expect(JSON.stringify(logger.lines)).toContain('is malformed');
    },
  );
});

describe('a server', () => {
  const PROTOCOL = { min: 1, max: 5, current: 2 };
  const member = (address: string, region = 'one', build = '1.0.0+steppe'): Member => ({
    name: address,
    address,
    port: 4648,
    status: 'alive',
    tags: { region, build },
    protocol: PROTOCOL,
    delegate: PROTOCOL,
  });

  /** @param running - the servers that accept a join */
  async function start(entries: Record<string, unknown>, running: readonly Member[], bootstrapExpect = 3) {
    const [client, clock, logger] = [exampleCatalog(entries), new SimClock(), new RecordingLogger()];
    const pool = { members: [member('10.0.0.1')], tried: [] as string[], changed: (): void => undefined };
    const membership = {
      members: () => pool.members,
      onDidChange: (listener: () => void) => {
        pool.changed = listener;
        return () => undefined;
      },
      join: async ([address = '']: readonly string[]) => {
        pool.tried.push(address);
        const found = running.filter((each) => address === `${each.address}:4648`);
        pool.members.push(...found);
        return { joined: found.length, errors: found.length === 0 ? ['wrong key'] : [] };
      },
    };
    const deps = { client, clock, logger, membership, random: new SeededRandom(1) };
    new ServerJoiner({ settings, region: 'one', bootstrapExpect }, deps).start();
    await clock.advance(60_000);
    return { client, clock, logger, pool };
  }

  test('searches until its region is complete, whatever other regions it joins, and again when a server fails', async () => {
    const entries = { dc1: [ofSteppe('10.0.0.1'), ofSteppe('10.0.0.9', 'two')], dc2: [ofSteppe('10.0.0.2')] };
    const { client, clock, pool } = await start(entries, [
      member('10.0.0.9', 'two'),
      member('10.0.0.2'),
      member('10.0.0.3'),
    ]);
    expect(pool.tried).toEqual(['10.0.0.9:4648', '10.0.0.2:4648']);
    entries.dc2.push(ofSteppe('10.0.0.3'));
    await clock.advance(60_000);
    expect(pool.members).toHaveLength(4);
    client.paths.length = 0;
    await clock.advance(600_000);
    expect(client.paths).toEqual([]);
    pool.members.pop();
    pool.changed();
    await clock.advance(60_000);
    expect(pool.members).toHaveLength(4);
  });

  test('without bootstrap_expect, searches until it has met one server of its region', async () => {
    const { clock, pool } = await start({ dc1: [ofSteppe('10.0.0.2')] }, [member('10.0.0.2')], 0);
    expect([pool.members.length, clock.pending]).toEqual([2, 0]);
  });

  test('logs each server that it cannot use once', async () => {
    const dc1 = [ofNomad('10.0.0.7'), byHand('10.0.0.8'), ofSteppe('10.0.0.2')];
    const { logger, pool } = await start({ dc1 }, [member('10.0.0.8', 'one', '1.11.3')]);
    expect(pool.tried.filter((address) => address !== '10.0.0.2:4648')).toEqual(['10.0.0.8:4648']);
    expect(logger.lines.filter(({ level }) => level === 'warn').map(({ message }) => message)).toEqual([
      'ignoring Nomad servers in Consul, which Steppe cannot join',
      'failed to join a server that Consul lists',
      'a server in Consul does not run Steppe, and cannot be part of its region',
    ]);
  });
});
