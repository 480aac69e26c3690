import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { programOnPath, skipUnless } from '@steppe/testing';
import { ApiClient } from '../kit/api-client.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe, type CommandResult } from '../kit/programs.js';
import { differences } from './api-objects.js';
import { ApiProxy } from './api-proxy.js';
import { addObstacles, fillOldNomad, NAMESPACES, SECOND, VARIABLES } from './fill-old-nomad.js';
import { IsolatedNomad, nomadObstacle } from './isolated-nomad.js';

const executable = process.env['STEPPE_TEST_OLD_NOMAD'] ?? programOnPath('nomad-1.4');
const obstacle = executable === undefined ? 'nomad-1.4 is not installed' : nomadObstacle();

/** The lines of one section of a report. */
const linesBelow = (title: string, { text }: CommandResult): readonly string[] =>
  text
    .split(`${title}\n`)[1]
    ?.split('\n\n')[0]
    ?.match(/(?<=^ {2}).+/gm) ?? [];

// The tests run in this order.
skipUnless(
  describe,
  obstacle === undefined,
  obstacle ?? '',
)('an import from a real Nomad of 1.4 to 1.9', () => {
  const cluster = new Cluster({ hasAcl: true });
  let nomad: ApiClient;
  let server: ApiClient;
  let minor: number;
  let tokens: readonly string[];

  const fromNomad = (token = nomad.token): readonly string[] => [
    `-nomad-address=${nomad.url}`,
    `-nomad-token=${token}`,
  ];
  const check = (token?: string): Promise<CommandResult> =>
    finished(steppe('import', 'nomad', '-check', ...fromNomad(token)));
  const copy = (): Promise<CommandResult> => server.command('import nomad', ...fromNomad());
  const readGroup = async (job: string): Promise<unknown> =>
    (await server.json<{ readonly TaskGroups: unknown[] }>(`/v1/job/${job}`)).TaskGroups[0];

  beforeAll(async () => {
    // Servers accept jobs with a vault block without asking Vault.
    const vault = 'enabled = true address = "http://127.0.0.1:8200"';
    const config = `vault { ${vault} token = "unused" }`;
    const source = new IsolatedNomad(cluster.directory, { executable: executable ?? '', hasClient: false, config });
    cluster.onStop(() => source.kill());
    const proxy = await ApiProxy.start({ socketPath: source.socketPath });
    cluster.onStop(() => proxy.close());
    server = cluster.addServer({ name: 'main', config: `vault { ${vault} }` });
    await Promise.all([cluster.start(), source.started()]);
    nomad = new ApiClient(proxy.url);
    await nomad.bootstrapAcl();
    minor = Number(/"build":"1\.(\d+)/.exec((await nomad.request('/v1/agent/members')).text)?.[1]);
    tokens = await fillOldNomad(nomad, minor);
  });

  afterAll(() => cluster.stop());

  test('-check names what changes, and the import copies everything but what grants nothing', async () => {
    const checked = await check();
    expect(checked).toEqual({
      code: 0,
      text: expect.stringContaining('max_client_disconnect becomes disconnect.lost_after'),
    });
    expect(checked.text).not.toContain('ignored');
    const copied = await copy();
    expect(copied).toEqual({ code: 0, text: expect.stringContaining(` ${VARIABLES} created`) });
    expect(linesBelow('Skipped:', copied)).toEqual([
      ...(minor >= 8 ? [expect.stringContaining('its auth method was deleted')] : []),
      expect.stringContaining('(idle): it grants nothing'),
    ]);
  });

  test('settings that Nomad has since replaced are converted', async () => {
    expect(await readGroup('web?namespace=shop')).toMatchObject({
      Consul: null,
      Disconnect: { LostAfter: 3_600 * SECOND, Replace: true },
    });
    expect(await readGroup('edge')).toMatchObject({ Disconnect: { StopOnClientAfter: 60 * SECOND } });
    expect(await readGroup('single')).toMatchObject({ Disconnect: minor >= 7 ? { Replace: false } : null });
    expect(await readGroup('paced')).toMatchObject({ Update: { MaxParallel: 2, MinHealthyTime: 420 * SECOND } });
  });

  test('every other setting of the jobs is kept', async () => {
    const jobs = await nomad.json<Record<'ID' | 'Namespace', string>[]>('/v1/jobs?namespace=*');
    const paths = jobs.map(({ ID, Namespace }) => `/v1/job/${encodeURIComponent(ID)}?namespace=${Namespace}`);
    const readAll = async (api: ApiClient): Promise<Map<string, unknown>> =>
      new Map(await Promise.all(paths.map(async (path) => [path, await api.json(path)] as const)));
    const expected = [
      /(Index|SubmitTime|Status|Scaling\.ID|Consul|ClientDisconnect|OnLost)$/,
      /^\/v1\/job\/(paced|slow)\S+ \.TaskGroups\.0\.Update/,
      /^\/v1\/job\/sweep\S+ \.TaskGroups\.0\.ReschedulePolicy/,
      /namespace=shop \.TaskGroups\.0\.Constraints/,
    ];
    const lost = differences(await readAll(nomad), await readAll(server)).filter(
      ({ place, left }) =>
        Boolean(Array.isArray(left) ? left.length : left) && !expected.some((pattern) => pattern.test(place)),
    );
    expect(lost).toEqual([]);
  });

  test('tokens have the same rights, also with a policy that later versions refuse', async () => {
    const paths = ['/v1/job/web?namespace=shop', '/v1/var/app/0?namespace=shop', '/v1/nodes'];
    const readRights = (api: ApiClient): Promise<readonly boolean[]> =>
      Promise.all(
        tokens.flatMap((token) => paths.map(async (path) => (await api.request(path, { token })).status === 200)),
      );
    expect(await readRights(server)).toEqual(await readRights(nomad));
  });

  test.each([
    ['/v1/vars?namespace=*', 100],
    ['/v1/jobs?namespace=*', 1],
    ['/v1/jobs?namespace=*&reverse=true', 1],
    ['/v1/acl/tokens?prefix=', 1],
  ])(`Steppe’s own pages of %s are complete with ${NAMESPACES.join(' and ')}`, async (path, size) => {
    const all = await server.json<unknown[]>(path);
    const paged: unknown[] = [];
    for (let next: string | null = ''; next !== null && paged.length <= all.length; ) {
      const { text, headers } = await server.request(`${path}&per_page=${size}&next_token=${encodeURIComponent(next)}`);
      paged.push(...(JSON.parse(text) as unknown[]));
      next = headers.get('x-nomad-nexttoken');
    }
    expect(paged).toEqual(all);
  });

  test('-check fails with a token that the import refuses, and reports on its jobs', async () => {
    const checked = await check(tokens[0]);
    expect(checked).toEqual({ code: 2, text: expect.stringContaining('needs a management token') });
    expect(checked.text).toContain('Jobs that run on Steppe: 1 of 1');
  });

  test('-check predicts what the import does not copy', async () => {
    await addObstacles(nomad);
    const [checked, copied] = [await check(), await copy()];
    expect(linesBelow('Not copied:', copied)).toEqual([
      expect.stringMatching(/^job default\/huge: .*too large/),
      expect.stringContaining('job default/renamed lacks version 0'),
      'job default/secrets lacks the Vault policies of task "t": give it a role with db',
    ]);
    expect(linesBelow('The import will not copy:', checked)).toEqual(linesBelow('Not copied:', copied));
    expect([checked.code, copied.code]).toEqual([2, 2]);
  });

  test('the jobs can be released', async () => {
    expect(await server.command('import release', '-namespace=*', '-all')).toMatchObject({ code: 0 });
  });
});
