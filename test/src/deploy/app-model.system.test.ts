import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type * as Api from '@steppe/api';
import type * as ApiInternal from '@steppe/api/internal';
import type * as Apps from '@steppe/apps';
import { SeededRandom } from '@steppe/runtime/simulation';
import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { Cluster } from '../kit/cluster.js';
import { startSingleNode } from '../kit/single-node.js';
import { AppModel } from './app-model.js';

// The built packages, because jest's resolver would upload the helper as TypeScript.
const load = (runInThisContext('process') as NodeJS.Process)
  .getBuiltinModule('node:module')
  .createRequire(import.meta.url);
const { ApiClient } = load('@steppe/api') as typeof Api;
const { fetchTransport } = load('@steppe/api/internal') as typeof ApiInternal;
const { applyPlan, buildApp, planChange, readApp } = load('@steppe/apps') as typeof Apps;
type Change = Apps.Change;

const SEEDS = (process.env['STEPPE_TEST_APP_SEEDS'] ?? '1,2,3').split(',').map(Number);
const STEPS = 20;
const KINDS = [
  'deploy',
  'deploy',
  'race',
  'value',
  'value',
  'scale',
  'revert',
  'revert',
  'revertCode',
  'switch',
  'restart',
  'collect',
  'failure',
] as const;
/** The delays of a rollout, which would take most of the time. */
const QUICK: Record<string, number> = { MinHealthyTime: 1e8, ShutdownDelay: 0, Attempts: 0 };

const cluster = new Cluster();
const agent = cluster.add();
const api = new ApiClient({ address: agent.url });

beforeAll(async () => {
  await startSingleNode(agent, 'plugin "node" { config { allowed_isolation = ["process"] } }');
  await agent.waitForNodes(1);
});
afterAll(() => cluster.stop());

/** Makes a change, and dies just before or after one of its requests. @returns whether the servers have got the change */
async function command(
  name: string,
  lifetime: number,
  change: (client: Api.ApiClient, app: Apps.AppSnapshot) => Change | Promise<Change>,
) {
  const direct = fetchTransport(agent.url);
  const death = new AbortController();
  const writes: Promise<unknown>[] = [];
  let [left, isSubmitted] = [lifetime, false];
  const live = () => {
    if ((left -= 1) < 0) death.abort();
    death.signal.throwIfAborted();
  };
  const send: typeof direct.send = async (request) => {
    live();
    const { method, path, body } = request;
    const quick =
      typeof body === 'string' && body.includes('"Submission"')
        ? JSON.stringify(JSON.parse(body), (key, value: unknown) => (value === null ? value : (QUICK[key] ?? value)))
        : undefined;
    const sent = direct.send({ ...request, ...(quick !== undefined && { body: quick }) });
    if (method === 'PUT') writes.push(sent);
    const reply = await sent;
    const isOfService =
      /^\/v1\/steppe\/app\/[^/]+\//.test(path) ||
      (path.startsWith('/v1/jobs') && typeof body === 'string' && body.includes(`"ID":"${name}"`));
    isSubmitted ||= method === 'PUT' && isOfService && reply.status === 200;
    live();
    return reply;
  };
  const client = new ApiClient({ transport: { ...direct, send }, retries: 0 });
  try {
    const app = await readApp(client, name);
    const { status } = await applyPlan(client, planChange(app, await change(client, app)), {
      signal: death.signal,
      onReplan: () => undefined,
    });
    return { isSubmitted, status };
  } catch (error) {
    if (!death.signal.aborted) throw error;
    await Promise.allSettled(writes);
    return { isSubmitted, status: undefined };
  }
}

function createProject() {
  const [directory, logs] = [
    createTempDirectory(),
    writeFiles(createTempDirectory(), { step: '', cron: '', worker: '' }),
  ];
  const steppe = {
    isolation: 'process',
    cpu: 10,
    memory: 128,
    healthyDeadline: '4m',
    release: 'node main.js step',
    processes: { worker: 'node main.js worker' },
    cron: { report: { at: '0 3 29 2 *', run: 'node main.js cron' } },
  };
  const write = (code: number) =>
    writeFiles(directory, {
      'package.json': JSON.stringify({ name: 'shop', scripts: { start: 'node main.js web' }, steppe }),
      'main.js': `
        const [role, answer] = [process.argv[2], '${code} ' + process.env.VALUE];
        require('node:fs').appendFileSync('${logs}/' + role, answer + '\\n');
        if (role === 'worker') setInterval(() => {}, 1000);
        else if (role === 'web' && /-|broken/.test(answer)) process.exit(1);
        else if (role === 'web') require('node:http').createServer((_, reply) => reply.end(answer)).listen(process.env.PORT);`,
    });
  return { write, linesOf: (role: string) => readFileSync(join(logs, role), 'utf8').split('\n').slice(0, -1) };
}

async function expectAsModel(name: string, model: AppModel, { linesOf }: ReturnType<typeof createProject>) {
  const expected = `${model.current.code} ${model.current.value}`;
  const cron = { id: `${name}/cron-report` };
  await eventually(async () => {
    const [job, record] = await Promise.all([
      api.get('/v1/job/{id}', { id: name }),
      api.get('/v1/steppe/app/{name}', { name }),
    ]);
    const instances = await api.get('/v1/service/{path}', { path: name });
    const answers = await Promise.all(
      instances.map(async ({ Address, Port }) => (await fetch(`http://${Address}:${Port}`)).text()),
    );
    expect(answers).toEqual(Array.from({ length: model.isStopped ? 0 : model.count }, () => expected));
    expect([job.Stop, record.Stopped, (await api.get('/v1/job/{id}', cron)).Stop]).toEqual(
      Array(3).fill(model.isStopped),
    );
    if (model.isStopped) return;
    expect((await api.get('/v1/job/{id}/evaluations', { id: name })).map(({ Status }) => Status)).not.toContain(
      'pending',
    );
    expect((await api.get('/v1/job/{id}/deployment', { id: name }))?.Status).not.toBe('running');
    expect(record.Releases[0]).toMatchObject({ Outcome: 'deployed', Version: record.Serving });
    expect(record.CronTasks).toMatchObject([{ Release: record.Serving }]);
    expect(linesOf('worker').at(-1)).toBe(expected);
  });
  expect(linesOf('worker').filter((line) => /-|broken/.test(line))).toEqual([]);
  expect(linesOf('step')).toEqual([...new Set(linesOf('step'))]);
  if (model.isStopped || linesOf('cron').at(-1) === expected) return;
  const before = linesOf('cron').length;
  await api.put('/v1/job/{id}/periodic/force', cron);
  await eventually(() => expect(linesOf('cron').slice(before)).toEqual([expected]));
}

test.concurrent.each(SEEDS)(
  'what serves follows a simple model through random changes and interruptions, with seed %d',
  async (seed) => {
    const [name, random, model, project] = [`shop${seed}`, new SeededRandom(seed), new AppModel(), createProject()];
    const below = (limit: number) => Math.floor(random.next() * limit);
    const deploy =
      (code: number) =>
      async (client: Api.ApiClient, app: Apps.AppSnapshot): Promise<Change> => ({
        kind: 'code',
        build: await buildApp(client, app, { directory: project.write(code) }),
      });
    const setValue = (VALUE: string) => (): Change => ({ kind: 'values', set: { VALUE } });
    await command(name, Infinity, setValue('first'));
    expect(await command(name, Infinity, deploy(0))).toMatchObject({ status: 'deployed' });
    model.release({});

    const history: string[] = [];
    let code = 0;
    for (let step = 1; step <= STEPS; step += 1) {
      // Chance alone would rarely repeat a revert.
      const kind =
        history.at(-1)?.startsWith('revert') === true && below(3) === 0
          ? (['revert', 'revertCode'] as const)[below(2)]!
          : model.isStopped && below(3) === 0
            ? 'switch'
            : KINDS[below(KINDS.length)]!;
      const lifetime =
        below(2) === 0
          ? Infinity
          : below(['deploy', 'race', 'failure'].includes(kind) ? 130 : kind === 'value' ? 70 : 26);
      history.push(`${kind}:${lifetime}`);
      const run = async (change: Parameters<typeof command>[2], effect: () => unknown) => {
        const { isSubmitted, status } = await command(name, lifetime, change);
        if (isSubmitted) effect();
        expect([undefined, kind === 'failure' ? 'failed' : model.isStopped ? 'stored' : 'deployed']).toContain(status);
      };
      try {
        if (kind === 'deploy' || kind === 'race') {
          // Code that has not arrived, or was taken back, is deployed again.
          if (code === model.current.code) code = step;
          const next = code;
          const overtaken: Parameters<typeof command>[2] = async (client, app) => {
            const change = await deploy(next)(client, app);
            await command(name, Infinity, setValue(`v${step}`));
            model.release({ value: `v${step}` });
            return change;
          };
          await run(kind === 'race' ? overtaken : deploy(next), () => model.release({ code: next }));
        } else if (kind === 'value') await run(setValue(`v${step}`), () => model.release({ value: `v${step}` }));
        else if (kind === 'scale') {
          const web = 3 - model.count;
          await run(
            () => ({ kind, counts: { web } }),
            () => (model.count = web),
          );
        } else if (kind === 'revert' && model.canRevert)
          await run(
            () => ({ kind, keepValues: false }),
            () => model.revert(),
          );
        else if (kind === 'revertCode' && model.canRevertCode)
          await run(
            () => ({ kind: 'revert', keepValues: true }),
            () => model.revertCode(),
          );
        else if (kind === 'revert' || kind === 'revertCode')
          await expect(
            command(name, Infinity, () => ({ kind: 'revert', keepValues: kind === 'revertCode' })),
          ).rejects.toThrow('no earlier stable');
        else if (kind === 'switch' && model.isStopped)
          await run(
            () => ({ kind: 'start' }),
            () => model.start(),
          );
        else if (kind === 'switch')
          await run(
            () => ({ kind: 'stop' }),
            () => (model.isStopped = true),
          );
        else if (kind === 'collect' || model.isStopped) await api.put('/v1/system/gc', {});
        else if (kind === 'restart')
          await run(
            () => ({ kind }),
            () => undefined,
          );
        else await run(below(2) === 0 ? deploy(-step) : setValue('broken'), () => model.fail());
        await expectAsModel(name, model, project);
      } catch (error) {
        const { Releases } = await api.get('/v1/steppe/app/{name}', { name });
        const releases = Releases.map(
          ({ Version, Kind, Origin, Outcome }) => `${Version} ${Kind} ${Origin} ${Outcome}`,
        );
        throw new Error(`after ${history.join(' ')}\nreleases: ${releases.join(', ')}\n${String(error)}`, {
          cause: error,
        });
      }
    }
  },
  900_000,
);
