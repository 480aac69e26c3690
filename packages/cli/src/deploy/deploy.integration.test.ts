import { expect, test } from '@jest/globals';
import { parseJobFile } from '@steppe/domain';
import { closedPort, writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { runInMemory } from '../testing/scripted-agent.js';
import { CRON, refusal, Shop, VALUES } from '../testing/shop.js';

const MANIFEST = { cpu: ['arm64'], engines: { node: '>=24' }, scripts: { start: "node server.js '${a} %{b}'" } };
const staged = ({ directory }: Shop): readonly string[] => readdirSync(`${directory}/.steppe-release/app`);

test.each([
  '-count=0',
  '-memory=10',
  '-port=70000',
  '-check-path=up',
  '-isolation=thread',
  '-healthy-deadline=5s',
  '-name=a_b',
  '-heartbeat=1ms',
  '-detach',
  '-run=script',
])('%s is refused', async (flag) => {
  expect(await (await Shop.create()).run(`deploy -output ${flag}`)).toMatchObject(refusal(flag.split('=')[0] ?? ''));
});

test('-output needs no agent, and has the values of the flags', async () => {
  const flags = [
    '-output',
    '-namespace=team',
    '-count=3',
    '-cpu=50',
    '-heartbeat=1m',
    '-tag=a',
    '-tag=b,c',
    '-port=8080',
    '-check-path=/up',
  ];
  const { directory, environment } = await Shop.create({}, MANIFEST);
  const { out } = await runInMemory(['deploy', `-address=http://${await closedPort()}`, ...flags, directory], '', {
    environment,
  });
  const group = {
    Count: 3,
    Networks: [{ ReservedPorts: [{ Value: 8_080 }] }],
    Services: [{ Tags: ['a', 'b,c'], Checks: [{ Type: 'http', Path: '/up' }] }],
    Tasks: [{ Config: { isolation: 'sandbox', heartbeat: '1m', args: ['${a} %{b}'] }, Resources: { CPU: 50 } }],
  };
  expect(parseJobFile(out, { name: 'job' }).job).toMatchObject({ Namespace: 'team', TaskGroups: [group] });
  expect(out).not.toContain('canary');
});

test('a job is constrained to the nodes that can load its native modules', async () => {
  const shop = await Shop.create({}, MANIFEST);
  await (await shop.server.addNode()).register({ 'cpu.arch': 'amd64' });
  const { out, error } = await shop.succeed('deploy -output');
  expect(error).toContain('shop is built for */arm64, and will not load on nodes with linux/amd64');
  expect(error).toContain('asks for Node.js >=24, but nodes run 20.20.2');
  expect(out).toMatch(/cpu\.arch.*\n.*\n.*"arm64"/);
});

test('each node has its own reason for lacking the sandbox', async () => {
  const shop = await Shop.create();
  await shop.node.register({ 'driver.node': undefined });
  await (await shop.server.addNode()).register({ 'driver.node.isolation': undefined });
  const { error } = await shop.run('deploy -output');
  expect(error).toMatch(new RegExp(`On node-${shop.node.id.slice(0, 8)}: the driver is switched off.*driver.denylist`));
  expect(error).toMatch(/On node-\w+: the sandbox needs Linux/);
});

test('a conflict on the variable shows no values', async () => {
  const shop = await Shop.create();
  shop.before(`PUT /v1/var/${VALUES}`, () => shop.putVariable(VALUES, { A: 'sesame' }));
  const { error } = await shop.run('deploy -output -env-file=-', 'A=sesame');
  expect(error).toContain('has just been changed');
  expect(error).not.toContain('sesame');
});

test('a file that -env-file has named stays out of later releases', async () => {
  const shop = (await Shop.create()).write({ 'my[keys].txt': 'A=sesame', '.steppeignore': 'data', data: '' });
  await shop.succeed('deploy -output -env-file=my[keys].txt');
  await shop.succeed('deploy -output');
  expect(staged(shop)).toEqual(['.steppeignore', 'package.json', 'server.js']);
});

test('the settings of package.json reach the jobs', async () => {
  const cron = { sums: { at: '0 3 * * *', run: 'node server.js', timeZone: 'Asia/Tokyo' } };
  const steppe = { namespace: 'team', checkPath: '/up', tags: ['a'], cron };
  const shop = await Shop.create(steppe);
  const { out } = await shop.succeed('deploy -output');
  for (const line of [
    'namespace += "team"',
    'path += "/up"',
    'tags += \\["a"]',
    'time_zone += "Asia/Tokyo"',
    'canary += 1',
  ])
    expect(out).toMatch(new RegExp(line));
  expect((await shop.configure({ canary: false }).succeed('deploy -output')).out).not.toMatch(/canary +=/);
});

test('a value stays while any job of the app names it anywhere', async () => {
  const shop = await Shop.create(CRON);
  await shop.succeed('deploy');
  await shop.putVariable(VALUES, {
    'A-1700000000000': 'template',
    'B-1700000000000': 'cron',
    'C-1700000000000': 'unused',
  });
  const Templates = [{ EmbeddedTmpl: 'x A-1700000000000', DestPath: 'local/a' }];
  await shop.edit((_, __, task) => Object.assign(task, { Templates }));
  await shop.edit((_, __, task) => (task.Env = { B: '${secret.env.B-1700000000000}' }), 'shop/cron-sums');
  await shop.succeed('deploy -output -env-file=-', 'D=new');
  const { Items } = await shop.api.get('/v1/var/{path}', { path: VALUES });
  expect(Object.values(Items ?? {})).toEqual(['template', 'cron', 'new']);
});

test.each([
  [
    'node_register_module_v115',
    {},
    'is built for Node.js 20, and will not load on nodes with Node.js 24. Switch to Node.js 24',
  ],
  [
    'GLIBC_2.17\0GLIBC_2.38',
    { 'driver.node.libc': 'glibc 2.36' },
    'needs glibc 2.38, and will not load on nodes with glibc 2.36',
  ],
  ['libc.musl-x86_64.so.1', {}, 'needs musl, and will not load on nodes with glibc'],
  ['node_register_module_v137\0GLIBC_2.17', { 'driver.node.libc': 'glibc 2.36' }, undefined],
])('an addon with %j on a node with %j is judged before the upload', async (symbols, attributes, problem) => {
  const addon = Buffer.concat([Buffer.from(`7f454c460201${'00'.repeat(12)}3e00`, 'hex'), Buffer.from(`${symbols}\0`)]);
  const shop = await Shop.create();
  writeFiles(shop.directory, { 'a.node': addon });
  const node = { 'cpu.arch': 'amd64', 'driver.node.version': '24.1.0', 'driver.node.modules': '137' };
  await shop.node.register({ ...node, 'driver.node.libc': undefined, ...attributes });
  const { error } = await shop.run('deploy -output');
  expect(/native module shop (.*)/.exec(error)?.[1]).toEqual(problem && expect.stringContaining(problem));
});

test('-output prints every job and volume of an app, and flags override its settings', async () => {
  const steppe = {
    web: false,
    memory: 512,
    cpu: 50,
    release: 'a',
    processes: { mail: 'node server.js' },
    cron: { b: { at: '@daily', run: 'b $X' } },
    volumes: { data: '/data' },
  };
  const { out } = await (await Shop.create(steppe)).succeed('deploy -output -cpu=70');
  const [service = '', volume, ...others] = out.split(/^# A.* file.*\n/m);
  expect(volume).toContain('"steppe-shop--data"');
  const tasks = [{ Resources: { CPU: 70 }, VolumeMounts: [{ Destination: '/data' }] }];
  expect([service, ...others].map((text) => parseJobFile(text, { name: 'job' }).job)).toMatchObject([
    { ID: 'shop', TaskGroups: [{ Name: 'mail', Tasks: [{ Resources: { MemoryMB: 512 } }] }] },
    { ID: 'shop/release', TaskGroups: [{ Tasks: tasks }] },
    { ID: 'shop/cron-b', Periodic: { ProhibitOverlap: true }, TaskGroups: [{ Tasks: tasks }] },
  ]);
});

test('the schema for editors describes the settings', async () => {
  expect(JSON.parse((await runInMemory(['app', 'schema'])).out)).toMatchObject({
    properties: {
      steppe: { additionalProperties: false, properties: { memory: { minimum: 64, description: expect.any(String) } } },
    },
  });
});
