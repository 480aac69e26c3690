import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { request } from '../kit/requests.js';
import { differences, read, readObjects, write, type Api } from './api-objects.js';
import { ApiProxy, type Cut } from './api-proxy.js';
import { isExpected, isIndex } from './expected-differences.js';
import { jobStatuses, PAYLOAD } from './fill-jobs.js';
import { CANARY, fillNomad, type Filled } from './fill-nomad.js';
import { IsolatedNomad, nomadObstacle } from './isolated-nomad.js';

const obstacle = nomadObstacle();
const cluster = new Cluster();
const proxies: ApiProxy[] = [];
/** The output of every command and agent of Steppe. */
const outputs: { readonly output: string }[] = [];

interface Destination extends Api {
  readonly agent: BuiltAgent;
  readonly accessor: string;
  readonly proxy: ApiProxy;
}

async function startProxy(target: Parameters<typeof ApiProxy.start>[0]): Promise<ApiProxy> {
  const proxy = await ApiProxy.start(target);
  proxies.push(proxy);
  return proxy;
}

async function bootstrap(url: string): Promise<Api & { readonly accessor: string }> {
  const created = await write<Filled['tokens']['admin']>({ url, token: '' }, '/v1/acl/bootstrap');
  return { url, token: created.SecretID, accessor: created.AccessorID };
}

async function startServer(name: string, host: string): Promise<BuiltAgent> {
  const config = 'acl { enabled = true }\nlog_level = "debug"';
  const agent = await cluster.addServer({ name, host, config }).start();
  outputs.push(agent.program);
  return agent;
}

async function startDestination(name: string): Promise<Destination> {
  const agent = await startServer(name, ownLoopbackHost());
  return { agent, ...(await bootstrap(agent.url)), proxy: await startProxy({ host: agent.host, port: 4646 }) };
}

function command(...args: readonly string[]): ReturnType<typeof finished> {
  const program = steppe('import', ...args);
  outputs.push(program);
  return finished(program);
}

/** The objects of a destination, without the token of its own bootstrap. */
async function importedObjects(destination: Destination): Promise<Map<string, unknown>> {
  const objects = await readObjects(destination);
  objects.delete(`/v1/acl/token/${destination.accessor}`);
  return objects;
}

// The tests are the steps of one move, and run in this order.
skipUnless(
  describe,
  obstacle === undefined,
  obstacle ?? '',
)('an import from a real Nomad', () => {
  let source: IsolatedNomad | undefined;
  let nomadProxy: ApiProxy;
  let nomad: Api;
  let filled: Filled;
  let main: Destination;
  let predicted: string | undefined;

  const fromNomad = (): readonly string[] => ['nomad', `-nomad-address=${nomad.url}`, `-nomad-token=${nomad.token}`];
  const importInto = ({ proxy, token }: Destination, cut?: Cut): ReturnType<typeof finished> => {
    proxy.reset(cut);
    return command(...fromNomad(), `-address=${proxy.url}`, `-token=${token}`);
  };
  /** Uses a management token from Nomad. */
  const onMain = (name: string, ...args: readonly string[]): ReturnType<typeof finished> =>
    command(name, `-address=${main.url}`, `-token=${filled.tokens.admin.SecretID}`, ...args);
  const allocations = (): Promise<readonly Readonly<Record<'ID' | 'JobID' | 'ClientStatus', string>>[]> =>
    read(main, '/v1/allocations?namespace=*');
  const expectRunning = (...jobs: readonly string[]): Promise<void> =>
    eventually(async () => {
      const found = (await allocations()).map(({ JobID, ClientStatus }) => `${JobID} ${ClientStatus}`);
      expect(found.toSorted()).toEqual(jobs.map((id) => `${id} running`).toSorted());
    });

  beforeAll(async () => {
    source = new IsolatedNomad(cluster.directory);
    nomadProxy = await startProxy({ socketPath: source.socketPath });
    [main] = await Promise.all([startDestination('main'), source.started()]);
    nomad = await bootstrap(nomadProxy.url);
    filled = await fillNomad(nomad);
    writeFileSync(join(filled.volume.HostPath, 'rows'), 'from Nomad');
  });

  afterAll(async () => {
    for (const proxy of proxies) proxy.close();
    await Promise.all([source?.kill(), cluster.stop()]);
  });

  test('-check reports on the jobs, and only reads', async () => {
    nomadProxy.reset();
    const { code, text } = await command(...fromNomad(), '-check');
    expect(text).toContain('Jobs that run on Steppe: 8 of 8');
    expect(code).toBe(2);
    predicted = text.split('The import will not copy:\n')[1];
    expect(nomadProxy.requests).not.toEqual([]);
    expect(nomadProxy.writes).toEqual([]);
  });

  test('the import only reads from Nomad, and names what it could not copy', async () => {
    nomadProxy.reset();
    const { code, text } = await importInto(main);
    expect(text).toMatch(/^Variables +511 created$/m);
    expect(text).toMatch(/^Jobs +10 created$/m);
    expect(text.split('Not copied:\n')[1]?.match(/^ {2}[^,\n]+/gm)).toEqual([
      '  auth method staff lacks OIDCClientSecret',
      '  variable default/leader lacks its lock',
      "  job default/convert lacks version 1: Nomad's current version is 0",
    ]);
    expect(code).toBe(2);
    expect(text.split('Not copied:\n')[1]?.match(/^ {2}.*/gm)).toEqual(predicted?.match(/^ {2}.*/gm));
    expect(nomadProxy.writes).toEqual([]);
  });

  test('both APIs return the same objects, apart from the documented differences', async () => {
    const [original, copy] = await Promise.all([readObjects(nomad), importedObjects(main)]);
    original.delete(`/v1/acl/token/${filled.tokens.expired.AccessorID}`);
    // The version after the current one is not copied.
    original.delete('/v1/job/convert/submission?namespace=default&version=1');
    const history = original.get('/v1/job/convert/versions?namespace=default') as { readonly Versions: unknown[] };
    expect(history.Versions.shift()).toMatchObject({ Version: 1 });
    expect(differences(original, copy).filter((each) => !isExpected(each))).toEqual([]);
    expect(copy.get('/v1/job/web/versions?namespace=shop')).toMatchObject({
      Versions: [8, 7, 6, 5, 4, 3, 1].map((Version) => ({
        Version,
        Stable: Version === 6,
        VersionTag: Version === 1 ? { Name: 'golden' } : null,
      })),
    });
    expect(copy.get('/v1/job/web/submission?namespace=shop&version=8')).toMatchObject({
      Source: expect.stringContaining('release = "8"'),
    });
  });

  test('old tokens have the same rights, and a login gets its role', async () => {
    const { reader, byRole, admin, expiring, expired } = filled.tokens;
    const paths = ['/v1/job/web?namespace=shop', '/v1/job/monitor', '/v1/var/app/0?namespace=shop', '/v1/acl/tokens'];
    const allowed = (api: Api, token: string): Promise<readonly boolean[]> =>
      Promise.all(paths.map(async (path) => (await request(api.url + path, { token })).status === 200));
    for (const [{ SecretID }, expected] of [
      [reader, [true, false, false, false]],
      [expiring, [true, false, false, false]],
      [byRole, [false, false, true, false]],
      [admin, [true, true, true, true]],
      [expired, [false, false, false, false]],
    ] as const) {
      expect([await allowed(nomad, SecretID), await allowed(main, SecretID)]).toEqual([expected, expected]);
    }
    const body = { AuthMethodName: 'ci', LoginToken: filled.jwt };
    const login = await write<typeof admin>({ url: main.url, token: '' }, '/v1/acl/login', body);
    expect(await allowed(main, login.SecretID)).toEqual([false, false, true, false]);
    // The next test compares this server with another.
    await main.agent.request(`/v1/acl/token/${login.AccessorID}`, { token: main.token, method: 'DELETE' });
  });

  test('an import that is interrupted at each of its writes, and repeated, has the same result', async () => {
    const count = main.proxy.writes.length;
    expect(count).toBeGreaterThan(12);
    const other = await startDestination('other');
    // A cut before a write leaves the same state as one after the previous write, so two of that kind are enough.
    const cuts = Array.from({ length: count }, (_, at) => at + 1).flatMap((at): readonly Cut[] => [
      ...(at === 1 || at === count ? [{ write: at, when: 'before' } as const] : []),
      { write: at, when: 'after' },
    ]);
    for (const cut of cuts) {
      const result = await importInto(other, cut);
      expect({ cut, ...result }).toEqual({ cut, code: 1, text: expect.stringContaining('Repeat the command') });
      expect(other.proxy.writes).toHaveLength(cut.write);
    }
    const [resumed, repeated] = await Promise.all([importInto(other), importInto(main)]);
    const report = (text: string): string => text.replaceAll(/^(Importing from .*|.* so far)\n/gm, '');
    expect([resumed.code, report(resumed.text)]).toEqual([2, report(repeated.text)]);
    expect(repeated.text).not.toMatch(/\d+ (created|updated|not copied)/);
    const [whole, pieced] = await Promise.all([importedObjects(main), importedObjects(other)]);
    expect(differences(whole, pieced).filter((each) => !isIndex(each))).toEqual([]);
    const held = '/v1/operator/import/held?namespace=*';
    expect(await read(other, held)).toEqual(await read(main, held));
    await other.agent.stop('SIGKILL');
  });

  test('a node with the identity of Nomad’s gets the volume with its data', async () => {
    const { ID, NodeID, HostPath } = filled.volume;
    const path = `/v1/volume/host/${ID}?namespace=shop`;
    expect(await read(main, path)).toMatchObject({ State: 'unavailable' });
    await source?.kill();
    const identity = join(cluster.directory, 'alder', 'client');
    mkdirSync(identity, { recursive: true });
    for (const name of ['client-id', 'secret-id']) {
      copyFileSync(join(source?.dataDir ?? '', 'client', name), join(identity, name));
    }
    const settings = 'client { cpu_total_compute = 4000 }\nplugin "raw_exec" { config { enabled = true } }';
    outputs.push(
      (await cluster.addWorker({ name: 'alder', servers: [main.agent.host], config: settings }).start()).program,
    );
    await eventually(async () => {
      expect(await read(main, path)).toMatchObject({ State: 'ready', NodeID, HostPath });
      expect(await read(main, `/v1/node/${NodeID}`)).toMatchObject({
        Status: 'ready',
        HostVolumes: { data: { ID, Path: HostPath } },
      });
    });
    expect(readFileSync(join(HostPath, 'rows'), 'utf8')).toBe('from Nomad');
  });

  test('after a restart of the server, only a released job runs', async () => {
    expect(await allocations()).toEqual([]);
    await main.agent.stop('SIGKILL');
    main = { ...main, agent: await startServer('main', main.agent.host) };
    const { text } = await onMain('status');
    const held = ['convert', filled.dispatchedId, 'leap-day', 'monitor', 'unfinished', 'db', 'web'];
    expect(text.match(/(?<=^(default|shop) +)\S+/gm)?.toSorted()).toEqual(held.toSorted());
    const dispatch = { token: main.token, method: 'PUT', body: { Payload: btoa('x'), Meta: { format: 'png' } } };
    expect((await main.agent.request('/v1/job/convert/dispatch', dispatch)).text).toContain('held');
    expect(await allocations()).toEqual([]);
    // By the time this job runs, the scheduler has had its chance to place the others.
    expect(await onMain('release', '-namespace=shop', 'db')).toMatchObject({ code: 0 });
    await expectRunning('db');
    expect(await read(main, '/v1/volumes/claims?namespace=shop')).toMatchObject([{ VolumeID: filled.volume.ID }]);
  });

  test('a namespace is released at once; unfinished batch jobs run only by ID, and finished ones never', async () => {
    expect(await onMain('release', '-namespace=shop', '-all')).toMatchObject({ code: 0 });
    await expectRunning('db', 'web');
    expect(await onMain('release', '-namespace=*', '-all')).toMatchObject({ code: 0 });
    await expectRunning('db', 'web', 'monitor');
    expect(await onMain('release', 'finished')).toEqual({ code: 1, text: expect.stringContaining('Ended before') });
    await write(main, '/v1/job/finished/evaluate', { JobID: 'finished' });
    expect(await onMain('release', 'unfinished', filled.dispatchedId)).toMatchObject({ code: 0 });
    await expectRunning('db', 'web', 'monitor', 'unfinished', filled.dispatchedId);
    const dispatched = (await allocations()).find(({ JobID }) => JobID === filled.dispatchedId);
    const input = `/v1/client/fs/cat/${dispatched?.ID}?path=main/local/input`;
    expect((await main.agent.request(input, { token: main.token })).text).toBe(PAYLOAD);
    expect(await jobStatuses(main)).toMatchObject({
      finished: 'dead',
      stopped: 'dead',
      'leap-day/child': 'dead',
      'leap-day': 'running',
      convert: 'running',
    });
    expect(await onMain('status')).toEqual({ code: 0, text: 'No held jobs\n' });
  });

  test('no command or agent has printed a secret', () => {
    const secrets = [CANARY, nomad.token, main.token, ...Object.values(filled.tokens).map(({ SecretID }) => SecretID)];
    const lines = outputs.flatMap(({ output }) => output.split('\n'));
    expect(lines).toContainEqual(expect.stringContaining('/v1/operator/import'));
    expect(lines.filter((line) => secrets.some((secret) => line.includes(secret)))).toEqual([]);
  });
});
