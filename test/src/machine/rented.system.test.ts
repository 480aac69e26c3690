// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, programOnPath, skipUnless, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { countAnswersDuring } from '../deploy/load.js';
import { version } from '../workspace/version.js';
import {
  innerAddressOf,
  ipv6AddressOf,
  publicAddressOf,
  RentedMachines,
  whyNoRentedMachines,
  type Laptop,
  type Place,
} from './rented-machines.js';
import { copySteppe, NEXT_VERSION } from './workstation.js';

const TRAEFIK = programOnPath('traefik');
const reason = whyNoRentedMachines() ?? (TRAEFIK === undefined ? 'traefik is not installed' : undefined);

const PLACES = {
  alder: { network: 'cloud', number: 11 },
  birch: { network: 'cloud', number: 12 },
  cedar: { network: 'cloud', number: 13 },
  elder: { network: 'cloud', number: 14 },
  worker: { network: 'internet', number: 21 },
} as const satisfies Record<string, Place>;
type Name = keyof typeof PLACES;

const WORKER = publicAddressOf(PLACES.worker);
const SHOP = {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: { domain: 'shop.example.com', count: 2, heartbeat: '2m', healthyDeadline: '3m' },
  }),
  'server.js': `require('http').createServer((_, response) => setTimeout(() => response.end('open'), 100)).listen(process.env.PORT);`,
};

const login = (name: Name): string => `root@${publicAddressOf(PLACES[name])}`;

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('three servers behind NAT, and a client outside', () => {
  let machines: RentedMachines;
  /** The owner adds the machines. The colleague has only an exported connection, and lacks the owner's alias. */
  let owner: Laptop;
  let colleague: Laptop;
  let outsider: Laptop;
  let [steppe, next, certificate] = ['', '', ''];

  const list = async (laptop: Laptop): Promise<unknown> =>
    JSON.parse(await laptop.run(`${steppe} machine list -json 2>/dev/null`));
  const row = (name: Name, more: object = {}): object => ({
    Name: name,
    Roles: [name === 'worker' ? 'client' : 'server'],
    State: 'ready',
    Address: innerAddressOf(PLACES[name]),
    ...(name === 'worker' ? { SSH: 'my-worker' } : { OuterAddress: publicAddressOf(PLACES[name]), SSH: login(name) }),
    ...more,
  });
  const listVoters = async (): Promise<readonly string[]> =>
    (await colleague.run(`${steppe} operator raft list-peers`)).match(/^\w+(?=\.global .* true )/gm) ?? [];
  const visit = (): Promise<string> => outsider.run(`curl -sSf -m 10 --cacert ${certificate} https://shop.example.com`);

  beforeAll(async () => {
    machines = new RentedMachines();
    await machines.start();
    steppe = `node ${copySteppe(join(machines.shared, 'this'))}`;
    next = `node ${copySteppe(join(machines.shared, 'next'), NEXT_VERSION)}`;
    certificate = join(machines.shared, 'shop.pem');
    owner = await machines.addLaptop('owner', 100);
    colleague = await machines.addLaptop('colleague', 101);
    outsider = await machines.addLaptop('outsider', 102);
    await owner.run(`printf 'Host my-worker\\n HostName ${WORKER}\\n User root\\n' > ~/.ssh/config`);
    await outsider.run(`echo '${WORKER} shop.example.com' >> /etc/hosts`);
    await Promise.all(Object.entries(PLACES).map(([name, place]) => machines.powerOn(name, place)));
  });
  afterAll(() => machines.remove());

  test('are added from a laptop, and a colleague sees them', async () => {
    await owner.run(`${steppe} machine add -close-ports ${login('alder')}`);
    for (const name of ['birch', 'cedar'] as const)
      await owner.run(`${steppe} machine add -close-ports -server ${login(name)}`);
    await owner.run(`${steppe} machine add -close-ports my-worker`);
    await owner.run(`${steppe} connection export -management ${machines.shared}/connection.json`);
    await colleague.run(`${steppe} connection import ${machines.shared}/connection.json`);
    const names = ['alder', 'birch', 'cedar', 'worker'] as const;
    expect(await list(colleague)).toMatchObject(names.map((name) => row(name, { Version: version })));
    await eventually(async () => expect(await listVoters()).toEqual(['alder', 'birch', 'cedar']));
  });

  test('serve an app through the ingress', async () => {
    const project = writeFiles(join(machines.shared, 'shop'), SHOP);
    await owner.run(`ssh my-worker install /dev/stdin /usr/local/bin/traefik < ${TRAEFIK}
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop -addext subjectAltName=DNS:shop.example.com -keyout shop.key -out ${certificate}
        ${steppe} ingress enable -node=worker -acme-server=https://203.0.113.100/none
        ${steppe} ingress certificate add ${certificate} shop.key
        ${steppe} deploy ${project}`);
    await eventually(async () => expect(await visit()).toBe('open'));
  });

  test('lose the server that the laptops use, which is removed and replaced', async () => {
    await machines.powerOff('alder');
    await eventually(async () => expect(await owner.run(`${steppe} node status`)).toMatch(/worker .* ready/));
    await eventually(async () => expect(await list(colleague)).toMatchObject([{ State: 'down' }, {}, {}, {}]));
    expect(await colleague.run(`${next} machine upgrade -ssh-option=ConnectTimeout=5`, 1)).toContain(
      'steppe machine remove alder',
    );
    expect(await colleague.run(`${steppe} machine remove ${login('birch')}`, 1)).toContain('no majority without birch');
    expect(await colleague.run(`${steppe} machine remove alder`)).toContain("the key of the region's CA");
    expect(await colleague.run(`${steppe} node status`)).not.toContain('does not answer');
    expect(await listVoters()).toEqual(['birch', 'cedar']);
    await owner.run(`${steppe} machine add -close-ports -server ${login('elder')}`);
    await eventually(async () => expect(await listVoters()).toEqual(['birch', 'cedar', 'elder']));
    expect(await visit()).toBe('open');
  });

  test('are upgraded by the colleague without a failed request, and keep out the removed server', async () => {
    await machines.powerOn('alder', PLACES.alder);
    await eventually(async () =>
      expect(await owner.run(`ssh ${login('alder')} curl -sk https://10.0.0.11:4646/v1/agent/health`)).toContain(
        'was removed',
      ),
    );
    const answers = await countAnswersDuring(
      async () => expect(await colleague.run(`${next} machine upgrade`)).not.toMatch(/alder|WARNING/),
      (program) => outsider.run(`env NODE_EXTRA_CA_CERTS=${certificate} ${program} https://shop.example.com`),
    );
    expect([...answers.keys()]).toEqual(['open']);
    const upgraded = (['birch', 'cedar', 'elder'] as const).map((name) => row(name, { Version: NEXT_VERSION }));
    await eventually(async () =>
      expect(await list(owner)).toMatchObject([...upgraded, { Name: 'worker', State: 'ready', Version: NEXT_VERSION }]),
    );
    expect(await listVoters()).toEqual(['birch', 'cedar', 'elder']);
  });

  test("answer an outsider only at SSH, the servers' API and the ingress", async () => {
    const instances = [...(await owner.run(`${steppe} service info shop`)).matchAll(/\.21:(\d+)/g)].map(([, port]) =>
      Number(port),
    );
    expect(instances).toHaveLength(2);
    const servers = (['birch', 'cedar', 'elder'] as const).map((name) => publicAddressOf(PLACES[name]));
    const ofWorker = [WORKER, ipv6AddressOf(PLACES.worker)];
    // Whatever listens is tried, beside the ports that are known.
    const listeners = await owner.run(`for to in ${login('birch')} my-worker; do ssh $to ss -Hltn; done`);
    const ports = new Set([
      4646,
      4647,
      4648,
      4649,
      ...instances,
      ...(listeners.match(/(?<=:)\d+(?= )/g) ?? []).map(Number),
    ]);
    const open = await outsider.findOpen(
      [...servers, ...ofWorker].flatMap((address) => [...ports].map((port) => [address, port] as const)),
    );
    const wanted = [
      ...servers.flatMap((address) => [`${address}:22`, `${address}:4646`]),
      ...[22, 80, 443].map((port) => `${WORKER}:${port}`),
    ];
    expect(open.filter((each) => !/^2001:.*:(?:22|80|443)$/.test(each))).toEqual(wanted.toSorted());
    expect(open).toContain(`${ipv6AddressOf(PLACES.worker)}:22`);
    for (const port of instances)
      expect(await owner.run(`ssh ${login('elder')} curl -sS -m 10 http://${WORKER}:${port}`)).toBe('open');
  });

  test('let working machines go, which then stay stopped', async () => {
    expect(await colleague.run(`${next} machine remove worker`, 1)).toContain('its work cannot move');
    await owner.run(`${next} app destroy -yes -name=shop`);
    await colleague.run(`${next} machine remove -yes -force worker`);
    // Its connection has one of these two addresses.
    for (const name of ['birch', 'cedar'] as const) await colleague.run(`${next} machine remove ${name}`);
    expect(await colleague.run(`${next} machine remove elder`, 1)).toContain('the last working server');
    expect(await list(owner)).toMatchObject([row('elder')]);
    for (const name of ['alder', 'worker'] as const)
      expect(await owner.run(`ssh ${login(name)} steppe leave -force -delete-data`)).toContain('Deleted /etc/steppe');
    for (const name of ['birch', 'worker'] as const)
      expect(await owner.run(`ssh ${login(name)} 'ls /etc/systemd/system/*.wants; ps -eo args'`)).not.toContain(
        'steppe',
      );
  });
});
