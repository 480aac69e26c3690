// No command undoes the change of somebody else without saying so.
import { expect, test } from '@jest/globals';
import { applyPlan, buildApp, planChange, readApp, type Change } from '@steppe/apps';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { runInMemory } from '../testing/scripted-agent.js';
import { CRON, denied, refusal, replying, Shop, VITE } from '../testing/shop.js';

const SUBMIT = 'PUT /v1/steppe/app/shop/releases';
const codeOf = (shop: Shop, id = 'shop') => shop.task(id).Artifacts?.[0]?.GetterSource;

/** Good code, then bad code, then another value. @returns the good code */
async function spoil(shop: Shop, settings: object = {}): Promise<string | undefined> {
  const good = codeOf(shop);
  await shop.write({ 'server.js': '// bad' }).configure(settings).succeed('deploy');
  await shop.succeed('app env set KEY=rotated');
  return good;
}

/** A change of a colleague, which no test intercepts. */
async function change(shop: Shop, wanted: Change): Promise<void> {
  await applyPlan(shop.api, planChange(await readApp(shop.api, 'shop'), wanted), { detach: true });
  await shop.server.settle();
}

/** A colleague deploys other code, and records any text as its commit. */
async function deployAs(shop: Shop, commit: string, steppe: object = {}, lineage?: object): Promise<void> {
  const files = { 'package.json': JSON.stringify({ name: 'shop', steppe }), 'server.js': `// ${crypto.randomUUID()}` };
  const app = await readApp(shop.api, 'shop');
  const build = await buildApp(shop.api, app, { directory: writeFiles(createTempDirectory(), files) });
  await applyPlan(shop.api, planChange(app, { kind: 'code', build: Object.assign(build, { commit, lineage }) }), {
    detach: true,
  });
  await shop.server.settle();
}

/** Makes the project a repository with three commits, of which the second is checked out. */
function withCommits(shop: Shop) {
  const env = { PATH: process.env['PATH'] };
  Object.assign(shop.environment, env);
  const git = (line: string) =>
    execFileSync('git', `-c user.name=a -c user.email=a@example.com ${line}`.split(' '), {
      cwd: shop.directory,
      env,
      stdio: 'pipe',
    })
      .toString()
      .trim();
  git('init');
  const [older = '', own = '', newer = ''] = [1, 2, 3].map((at) => {
    shop.write({ 'server.js': `// ${at}` });
    git('add .');
    git('commit -m text');
    return git('rev-parse HEAD');
  });
  git(`checkout ${own}`);
  return { older, own, newer, sibling: git(`commit-tree -p ${older} -m other HEAD^{tree}`) };
}

test('-keep-values gives the last other code the present values and counts, in every part and only once', async () => {
  const shop = await Shop.deployed({ ...CRON, processes: { mail: 'node server.js' } });
  const good = await spoil(shop);
  await shop.succeed('app scale 2');
  expect(await shop.succeed('app revert -keep-values')).toMatchObject({
    out: expect.stringContaining('from version 2 to the code of version 0.'),
    error: '',
  });
  expect([codeOf(shop), codeOf(shop, 'shop/cron-sums'), shop.group().Count]).toEqual([good, good, 2]);
  for (const values of [shop.values(), shop.values('shop', 1), shop.values('shop/cron-sums')])
    expect(await values).toEqual({ KEY: 'rotated' });
  for (const line of ['app revert -keep-values', 'app revert -keep-values 0', 'app revert'])
    expect(await shop.succeed(line)).toMatchObject({ out: expect.stringContaining('code of version 0'), changes: [] });

  // The next revert returns to that combination, and the one after a failure skips all releases of the bad code.
  await shop.write({ 'server.js': '// worse' }).succeed('deploy');
  expect((await shop.succeed('app revert')).out).toContain('from version 5 to version 4.');
  expect([codeOf(shop), await shop.values()]).toEqual([good, { KEY: 'rotated' }]);
  shop.node.rollout = 'failing';
  await shop.run('deploy');
  expect((await shop.succeed('app revert -yes -dry-run')).out).toContain('to version 0.');
  expect(await shop.run('app revert -keep-values')).toMatchObject(refusal('no earlier stable version with other code'));
});

test('-keep-values names the values that the old code has embedded or lacks', async () => {
  const shop = await Shop.create({}, VITE);
  await shop.write({ 'dist/index.html': '' }).succeed('deploy -skip-build -env-file=-', 'VITE_URL=1\nOLD=1');
  await shop.write({ 'dist/index.html': '2' }).succeed('deploy -skip-build -replace-values -env-file=-', 'VITE_URL=2');
  expect((await shop.succeed('app revert -keep-values')).error).toMatch(/version 0 had OLD,[^]*embeds VITE_URL/);
});

test('a revert names the values that it changes, and asks in a terminal', async () => {
  const shop = await Shop.deployed();
  await spoil(shop);
  const environment = { ...shop.environment, NOMAD_ADDR: shop.address };
  const answer = (input: string, ...args: string[]) =>
    runInMemory(['app', 'revert', '-name=shop', ...args], input, { isTerminal: true, environment });
  expect(await answer('n\n', '0')).toMatchObject({ code: 1, out: expect.stringContaining('[y/N]') });
  expect(await answer('', '-dry-run', '0')).toMatchObject({ code: 0 });
  expect(await shop.values()).toEqual({ KEY: 'rotated' });
  expect(await answer('y\n', '1')).toMatchObject({ code: 0 });
  expect(await answer('', '0')).toMatchObject({ code: 0, error: '' });
  const { out, error } = await shop.succeed('app revert -yes 2');
  expect(error).toMatch(/changes to KEY .* -keep-values/);
  expect(out + error).not.toMatch(/sesame|rotated|y\/N/);
  expect(await answer('', '-yes', '0')).toMatchObject({ code: 0, out: expect.not.stringContaining('[y/N]') });
  expect(await shop.values()).toEqual({ KEY: 'sesame' });
});

test('no route reverts values unless its caller has chosen that', async () => {
  const shop = await Shop.deployed();
  const first = shop.job();
  await spoil(shop);
  for (const line of ['app revert', 'app revert 0', 'app revert -dry-run 0'])
    expect(await shop.run(line)).toMatchObject(refusal('Choose -keep-values to return only to the code, or -yes'));
  await expect(change(shop, { kind: 'revert', to: 0 })).rejects.toMatchObject({ code: 'APP_REFUSED' });
  expect(await shop.run('job revert -detach shop 0')).toMatchObject(
    refusal('stored KEY. `steppe job revert -revert-values`'),
  );
  const { JobModifyIndex } = shop.job();
  const release = { Job: first, Kind: 'revert', RevertOf: 0, CronJobs: [], Spec: null, JobModifyIndex } as const;
  await expect(shop.api.put('/v1/steppe/app/{name}/releases', { name: 'shop' }, release)).rejects.toThrow(
    '"RevertValues": true',
  );
  expect(await shop.values()).toEqual({ KEY: 'rotated' });
  await shop.succeed('job revert -detach -revert-values shop 0');
  expect(await shop.values()).toEqual({ KEY: 'sesame' });
  await shop.succeed('job revert -detach shop 1');
});

test('a rollback undoes the values of the failed release, but not those that it has only carried', async () => {
  const shop = await Shop.deployed();
  shop.node.rollout = 'failing';
  await shop.run('app env set KEY=wrong');
  expect(await shop.values()).toEqual({ KEY: 'sesame' });
  shop.node.rollout = 'starting';
  await shop.succeed('app env set -detach KEY=rotated');
  shop.write({ 'server.js': '// bad' }).node.rollout = 'failing';
  expect((await shop.run('deploy')).error).toContain('that would undo the earlier changes to KEY');
  expect(await shop.values()).toEqual({ KEY: 'rotated' });
});

test('a file removes no value without -replace-values, and names those that it no longer has', async () => {
  const shop = await Shop.deployed();
  await shop.succeed('app env set OWN=1');
  expect((await shop.succeed('deploy -env-file=-', 'NEW=1')).error).toContain('the app keeps KEY, which the file');
  expect(await shop.values()).toEqual({ KEY: 'sesame', OWN: '1', NEW: '1' });
  expect(await shop.run('deploy -replace-values')).toMatchObject(refusal('-replace-values needs -env-file'));
  await shop.succeed('deploy -replace-values -env-file=-', 'NEW=1');
  expect(await shop.values()).toEqual({ NEW: '1' });
});

test('a file may go back on its own value, but not on that of `app env set`', async () => {
  const shop = await Shop.deployed();
  for (const input of ['KEY=other', 'KEY=sesame']) await shop.succeed('deploy -env-file=-', input);
  await shop.succeed('app env set KEY=rotated');
  expect(await shop.run('deploy -env-file=-', 'KEY=sesame')).toMatchObject(refusal('an earlier value of KEY'));
  await shop.succeed('deploy -env-file=-', 'KEY=newest');
});

test('a deployment names the commit that it replaces, unless its own includes that', async () => {
  const shop = await Shop.create();
  const { older, own, newer, sibling } = withCommits(shop);
  const over = async (commit: string) => {
    await deployAs(shop, commit);
    const { error } = await shop.succeed('deploy -dry-run -allow-older');
    return error.split('\n').find((line) => line.includes('commit'));
  };
  expect(await over('a'.repeat(40))).toMatch(/^Warning.*aaaaaaaa, which this repository lacks/);
  for (const commit of [older, own, '', '--output=file']) expect(await over(commit)).toBeUndefined();
  expect(await over(`${newer}+changes`)).toMatch(
    `Warning: this replaces the commit ${newer.slice(0, 8)}+changes, which is newer`,
  );
  expect(await over(`${own}+changes`)).toMatch(/^Warning.*uncommitted changes/);
  expect(await over(sibling)).toMatch(/^Warning.*not in the history/);
  shop.write({ '.git/shallow': `${own}\n` });
  expect(await over(older)).toBeUndefined();
  expect(await over('a'.repeat(40))).toMatch(/^The app has .*cannot be compared/);
  rmSync(`${shop.directory}/.git`, { recursive: true });
  shop.environment['GITHUB_SHA'] = own;
  expect(await over('a'.repeat(40))).toMatch(/^The app has .*cannot be compared/);
});

test('an older commit is refused before its build, unless the caller means it', async () => {
  const shop = await Shop.create({ build: 'false' });
  const { newer } = withCommits(shop);
  await deployAs(shop, newer);
  expect(await shop.write({ 'server.js': '// changed' }).run('deploy')).toMatchObject(refusal('with -allow-older'));
  await expect(buildApp(shop.api, await readApp(shop.api, 'shop'), { directory: shop.directory })).rejects.toThrow(
    '"allowOlder"',
  );
  await shop.succeed('deploy -skip-build -allow-older');
  await shop.succeed('deploy -skip-build');
});

test('a repository that lacks the commit of the app goes by what its release has recorded', async () => {
  const shop = await Shop.create();
  const { older, own } = withCommits(shop);
  await shop.succeed('deploy');
  const lineage = (await shop.record()).Releases[0]?.Spec?.['lineage'] as { time: number };
  expect(lineage).toEqual({ time: expect.closeTo(Date.now() / 1_000, -4), ancestors: [older.slice(0, 12)] });
  const { time } = lineage;
  const codeOver = async (letter: string, recorded?: object) => {
    await deployAs(shop, letter.repeat(40), {}, recorded);
    return (await shop.run('deploy -dry-run')).code;
  };
  // The last of these has been rebased into the own commit.
  const rows = [{ time: time - 1, ancestors: [own.slice(0, 12)] }, { time: time + 1 }, { time: time - 1 }];
  for (const isShallow of [false, true]) {
    if (isShallow) shop.write({ '.git/shallow': `${own}\n` });
    for (const [at, row] of rows.entries()) expect(await codeOver('a', { ancestors: [], ...row })).toBe(at < 2 ? 1 : 0);
  }
  // Without Git, only the order of the releases tells that a pipeline is repeated.
  rmSync(`${shop.directory}/.git`, { recursive: true });
  expect(await codeOver('b')).toBe(0);
  shop.environment['GITHUB_SHA'] = own;
  expect(await codeOver('b')).toBe(1);
});

test('a deployment that loses a race keeps what the winner has changed, and builds once', async () => {
  const log = `${createTempDirectory()}/log`;
  const shop = await Shop.create({ build: `echo built >>${log}`, release: 'migrate' });
  const { older, own } = withCommits(shop);
  shop.before(SUBMIT, async () => {
    await deployAs(shop, older, { memory: 300 });
    await change(shop, { kind: 'values', set: { KEY: 'rotated' } });
    await change(shop, { kind: 'scale', counts: { web: 2 } });
  });
  const { out, error } = await shop.succeed('deploy');
  expect(out).toMatch(/Processes: adds web[^]*came first.*\nChanges to shop:\n {2}Code: other files/);
  expect(error.match(/Entry point/g)).toHaveLength(1);
  expect(readFileSync(log, 'utf8')).toBe('built\n');
  expect([await shop.values(), shop.group().Count, shop.task().Resources?.MemoryMB]).toEqual([
    { KEY: 'rotated' },
    2,
    300,
  ]);
  expect((await shop.record()).Releases[0]).toMatchObject({ Commit: own, Outcome: 'deployed' });
});

test('a first deployment gets the values that were set during its build', async () => {
  const shop = await Shop.create();
  shop.before('PUT /v1/job/shop/plan', () => change(shop, { kind: 'values', set: { KEY: 'early' } }));
  await shop.succeed('deploy');
  expect(await shop.values()).toEqual({ KEY: 'early' });
});

test('a winner that has stored the same value is no obstacle', async () => {
  const shop = (await Shop.deployed()).write({ 'server.js': '// 2' });
  const stale = await readApp(shop.api, 'shop');
  shop.before(SUBMIT, () => {
    const later = { ...stale, readAtMs: Date.now() + 1 };
    return applyPlan(shop.api, planChange(later, { kind: 'values', set: { KEY: 'same' } }));
  });
  expect((await shop.succeed('deploy -env-file=-', 'KEY=same')).out).toContain('came first');
});

test('a deployment that loses a race is refused if it would undo the winner', async () => {
  const shop = await Shop.deployed({ build: 'true', buildEnv: ['USED'] });
  const { newer, sibling } = withCommits(shop);
  const set = (name: string) => () => change(shop, { kind: 'values', set: { [name]: crypto.randomUUID() } });
  const races: readonly (readonly [string, () => Promise<unknown>, string])[] = [
    ['', () => deployAs(shop, newer), `the commit ${newer.slice(0, 8)}, which is newer`],
    ['', () => deployAs(shop, sibling), 'not in the history'],
    ['', () => change(shop, { kind: 'revert', keepValues: false }), 'has reverted it'],
    ['-env-file=-', set('KEY'), 'has changed KEY, which this deployment would undo'],
    ['', set('USED'), 'the build lacks the change to USED'],
    ['-count=1', () => change(shop, { kind: 'scale', counts: { web: 2 } }), 'has scaled web to 2'],
    ['', () => change(shop.write({ 'server.js': '// later' }), { kind: 'restart' }), 'no longer those of the build'],
    ['', () => shop.api.delete('/v1/job/{id}', { id: 'shop' }), 'has stopped its job'],
    ['', () => shop.purge('shop'), 'has destroyed it'],
  ];
  for (const [flags, win, text] of races) {
    shop.before(SUBMIT, win);
    expect(await shop.run(`deploy -allow-older ${flags}`, 'KEY=sesame')).toMatchObject(refusal(text));
  }
});

test('a command plans again only three times, and a program only if it asks for that', async () => {
  const shop = (await Shop.deployed()).write({ 'server.js': '// 2' });
  let count = 0;
  const win = () => change(shop, { kind: 'values', set: { KEY: `${(count += 1)}` } });
  shop.intercept[SUBMIT] = () => win().then(() => undefined);
  expect(await shop.run('deploy')).toMatchObject(refusal('has changed since this command started'));
  expect(count).toBe(4);

  const app = await readApp(shop.api, 'shop');
  const plan = planChange(app, { kind: 'code', build: await buildApp(shop.api, app, { directory: shop.directory }) });
  await win();
  await expect(applyPlan(shop.api, plan)).rejects.toMatchObject({ code: 'APP_CHANGED' });
  const plans: unknown[] = [];
  await applyPlan(shop.api, plan, { detach: true, onReplan: ({ changes }) => void plans.push(changes) });
  expect(plans).toEqual([['Code: other files']]);
});

test('an app that takes over a domain is told which values of its owner it lacks, if the token may see them', async () => {
  const shop = await Shop.create();
  await shop.succeed('deploy -name=old -namespace=team -env-file=-', 'KEY=sesame\nOTHER=sesame');
  shop.intercept['GET /v1/steppe/ingress'] = replying({
    Address: '192.0.2.1',
    Namespaces: ['default', 'team'],
    Domains: [{ Name: 'shop.example.com', Namespace: 'team', App: 'old', Taken: false }],
  });
  const deploy = async (input: string) =>
    (await shop.configure({ domain: 'shop.example.com' }).succeed('deploy -dry-run -env-file=-', input)).error;
  expect(await deploy('OTHER=1')).toContain('from the app "old" in the namespace "team", but lacks its values KEY;');
  expect(await deploy('OTHER=1\nKEY=1')).not.toContain('takes over');
  shop.intercept['GET /v1/job/old'] = denied;
  expect(await deploy('')).not.toMatch(/takes over|KEY/);
});
