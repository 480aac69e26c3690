import { expect, test } from '@jest/globals';
import { ALL_PARTS, CRON, denied, refusal, Shop, VALUES, VITE } from '../testing/shop.js';

const rows = ({ out }: { readonly out: string }): readonly string[] => out.trim().replaceAll(' ', '').split('\n');

test('the list shows only public values, unless it is asked to reveal them', async () => {
  const shop = await Shop.deployed({}, VITE);
  await shop.succeed('app env set VITE_A=a NODE_ENV=b MY_VITE_A=c PUBLIC_A=d');
  for (const line of ['app env list', 'app env list -reveal=false'])
    expect(rows(await shop.succeed(line))).toEqual([
      'KEY=(hidden)',
      'MY_VITE_A=(hidden)',
      'NODE_ENV=b',
      'PUBLIC_A=(hidden)',
      'VITE_A=a',
    ]);
  expect(rows(await shop.succeed('app env list -reveal'))).toEqual([
    'KEY=sesame',
    'MY_VITE_A=c',
    'NODE_ENV=b',
    'PUBLIC_A=d',
    'VITE_A=a',
  ]);
});

test('without a framework nothing is public, and the names need no right to the values', async () => {
  const shop = await Shop.deployed();
  await shop.succeed('app env set VITE_A=a NODE_AUTH_TOKEN=b');
  shop.intercept[`GET /v1/var/${VALUES}`] = denied;
  expect(rows(await shop.succeed('app env list'))).toEqual([
    'KEY=(hidden)',
    'NODE_AUTH_TOKEN=(hidden)',
    'VITE_A=(hidden)',
  ]);
  expect(await shop.run('app env list -reveal')).toMatchObject(refusal('Permission denied'));
});

test('values reach every process and cron task, without a pre-deploy step, and appear in no job or output', async () => {
  const shop = await Shop.deployed(ALL_PARTS);
  const { changes, out, error } = await shop.succeed('app env set A=x=sesame B= -', 'C="sesame 2"');
  expect(changes).toEqual([
    `write ${VALUES}`,
    'write nomad/jobs/shop/mail/app',
    'write nomad/jobs/shop/cron-sums',
    'release shop',
  ]);
  for (const values of [shop.values(), shop.values('shop', 1), shop.values('shop/cron-sums')])
    expect(await values).toEqual({ KEY: 'sesame', A: 'x=sesame', B: '', C: 'sesame 2' });
  expect(shop.task('shop', 1).Secrets).toMatchObject([
    { Path: 'nomad/jobs/shop/mail/app', Config: { error_on_missing_key: true } },
  ]);
  expect(out).toContain('Version 1 is deployed');
  expect(out + error + JSON.stringify([shop.jobIds().map((id) => shop.job(id)), await shop.record()])).not.toContain(
    'sesame',
  );
});

test.each([
  ['set', '', 'at least one argument'],
  ['unset', '', 'at least one argument'],
  ['set A=1 sesame', '', 'argument 2 is not NAME=value'],
  ['set 1A=sesame', '', 'argument 1 is not NAME=value'],
  ['set PORT=1', '', 'The job sets PORT'],
  ['set -', 'PORT=1', 'The job sets PORT'],
  ['set -', 'A=1\nsesame', 'standard input: line 2'],
])('%s with the input %j is refused before any change', async (line, input, text) => {
  const result = await (await Shop.create()).run(`app env ${line}`, input);
  expect(result).toMatchObject({ ...refusal(text) });
  expect(result.error).not.toContain('sesame');
});

test('values for an app that does not exist are stored, with a warning that names similar apps', async () => {
  const shop = await Shop.create();
  for (const name of ['blog', 'shop', 'shpo2']) await shop.succeed(`app env set -name=${name} A=1`);
  const warning = 'Warning: no app "shpo" exists in the namespace "default", so nothing gets the values now';
  expect(await shop.succeed('app env set -name=shpo A=1')).toMatchObject({
    changes: ['write nomad/jobs/shpo/web/app'],
    error: `${warning}; did you mean "shop" or "shpo2"?\n`,
  });
  shop.intercept['GET /v1/steppe/apps'] = denied;
  expect((await shop.succeed('app env set -name=shpo A=2')).error).toBe(`${warning}\n`);
});

test('the first deployment gets the values that were set before it, and none is lost in a race', async () => {
  const shop = await Shop.create(CRON);
  for (const line of ['set A=1 B=2', 'set C=3', 'unset B']) await shop.succeed(`app env ${line}`);
  expect(rows(await shop.succeed('app env list -reveal'))).toEqual(['A=1', 'C=3']);
  expect((await shop.succeed('app status')).out).toContain('undeployed');
  shop.before('PUT /v1/steppe/app/shop', async () => {
    const { A = '' } = (await shop.record()).InitialValues;
    await shop.api.put('/v1/steppe/app/{name}', { name: 'shop' }, { InitialValues: { A } });
  });
  expect(await shop.run('app env unset A')).toMatchObject(refusal('has changed since this command started'));
  await shop.succeed('deploy');
  expect([await shop.values(), await shop.values('shop/cron-sums')]).toEqual([{ A: '1' }, { A: '1' }]);
});

test('unset removes only the named values, restores defaults, and leaves the items to earlier versions', async () => {
  const shop = await Shop.deployed();
  const { Env } = shop.task();
  await shop.succeed('app env set HOST=a KEY_2=b');
  expect(await shop.succeed('app env unset HOST KEY_2 KEY_3=sesame')).toMatchObject({
    changes: ['release shop'],
    error: 'Warning: the app has no stored value KEY_3\n',
  });
  expect(shop.task().Env).toEqual(Env);
  await shop.succeed('app env unset KEY');
  expect(shop.task().Secrets ?? []).toEqual([]);
  expect((await shop.succeed('app env list')).out).toBe('The app has no stored values.\n');
});

test('the same values restart nothing, but finish an interrupted command', async () => {
  const shop = await Shop.deployed(CRON);
  const same = { out: 'The app has these values already.\n', changes: [] };
  expect(await shop.succeed('app env set KEY=sesame')).toMatchObject(same);
  shop.duringRollout((id) => shop.api.put('/v1/deployment/pause/{id}', { id }, { DeploymentID: id, Pause: true }));
  await shop.run('app env set KEY=new');
  expect(await shop.run('app env set KEY=new')).toMatchObject(refusal('is still paused'));
});

test('a failed rollout leaves everything on the old values', async () => {
  const shop = await Shop.deployed(CRON);
  shop.node.rollout = 'failing';
  expect(await shop.run('app env set KEY=new')).toMatchObject(
    refusal('reverted to version 0', [`write ${VALUES}`, 'write nomad/jobs/shop/cron-sums', 'release shop']),
  );
  expect([await shop.values(), await shop.values('shop/cron-sums')]).toEqual([{ KEY: 'sesame' }, { KEY: 'sesame' }]);
});

test('a stopped app stays stopped, and keeps its count', async () => {
  const shop = await Shop.deployed({ count: 3 });
  await shop.api.delete('/v1/job/{id}', { id: 'shop' });
  expect((await shop.succeed('app env set KEY=new')).out).toBe(
    'Changes to shop:\n  Values: changes KEY\nThe app is stopped. It gets the values when it starts again.\n',
  );
  expect([shop.job().Stop, shop.group().Count, await shop.values()]).toEqual([true, 3, { KEY: 'new' }]);
  expect((await shop.succeed('app env set KEY=new')).out).toContain('already');
});

test('neither a deployment nor values that were stored meanwhile are overwritten', async () => {
  const shop = await Shop.deployed();
  shop.before('PUT /v1/steppe/app/shop/releases', () => shop.touch());
  expect(await shop.run('app env unset KEY')).toMatchObject(refusal('has changed since this command started'));
  shop.before(`PUT /v1/var/${VALUES}`, () => shop.putVariable(VALUES));
  expect(await shop.run('app env set A=1')).toMatchObject(refusal('has just been changed'));
});

test('changes of embedded values, and doubtful values, get warnings', async () => {
  const shop = await Shop.deployed({}, VITE);
  expect((await shop.succeed('app env set VITE_A=1 B=localhost')).error).toMatch(
    /localhost in B.*\n.*Vite embeds VITE_A in/,
  );
  expect((await shop.succeed('app env set B=2')).error).toBe('');
  expect((await shop.succeed('app env unset VITE_A')).error).toContain('Vite embeds VITE_A in');
});

test.each([VALUES, 'nomad/jobs/shop/cron-sums'])(
  '%s loses only unused items that are over an hour old',
  async (path) => {
    const shop = await Shop.deployed(CRON);
    const ages = { fresh: 55, old: 61, earlier: 99, running: 99, dead: 99, part: 99 };
    const now = Date.now();
    const keyOf = (name: keyof typeof ages): string => `${name}-${now - ages[name] * 60_000}`;
    const read = async (): Promise<Readonly<Record<string, string>>> =>
      (await shop.api.get('/v1/var/{path}', { path })).Items ?? {};
    const items = Object.entries(ages).map(([name, age]) => [`${name}-${now - age * 60_000}`, name]);
    await shop.putVariable(path, { ...(await read()), ...Object.fromEntries(items), own: 'own' });
    for (const key of [keyOf('earlier'), '']) await shop.edit((job) => (job.Meta = { ...job.Meta, key }));
    const addPart = (name: keyof typeof ages, changes: object): Promise<void> =>
      shop.edit(
        (job) => Object.assign(job, { ID: `shop/${name}`, Meta: { ...job.Meta, key: keyOf(name) } }, changes),
        'shop/cron-sums',
      );
    await addPart('part', { Periodic: null, Stop: true });
    // Only their launches still name these.
    for (const name of ['dead', 'running'] as const) {
      shop.node.batch = name === 'dead' ? 'complete' : 'running';
      await addPart(name, {});
      await shop.launch(`shop/${name}`);
      await shop.purge(`shop/${name}`);
    }
    await shop.succeed('app env set KEY=new');
    expect(Object.values(await read()).toSorted()).toEqual([
      'earlier',
      'fresh',
      'new',
      'own',
      'part',
      'running',
      'sesame',
    ]);
  },
);

test('nothing is pruned if the versions cannot be read', async () => {
  const shop = await Shop.deployed();
  shop.intercept['GET /v1/job/shop/versions'] = denied;
  expect(await shop.run('app env set A=1')).toMatchObject(refusal('Permission denied'));
});
