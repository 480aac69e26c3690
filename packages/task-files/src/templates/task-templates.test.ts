import { afterEach, describe, expect, test } from '@jest/globals';
import { Deferred } from '@steppe/runtime';
import { eventually } from '@steppe/testing';
import { ExampleApi } from '../testing/example-api.js';
import { TemplatedTask } from '../testing/templated-task.js';

const PASSWORD = {
  EmbeddedTmpl: '{{ with nomadVar "nomad/jobs/shop" }}{{ .password }}{{ end }}',
  DestPath: 'local/password',
};
const RESTARTED = 'Template with change_mode restart re-rendered';

let task: TemplatedTask;
afterEach(() => task.remove());

/** Starts a task whose variable has the password `first`. */
async function start(...details: ConstructorParameters<typeof TemplatedTask>): Promise<void> {
  task = new TemplatedTask(...details);
  setPassword('first');
  await task.prepare();
}

const setPassword = (password: string): void => task.api.setVariable('nomad/jobs/shop', { password });

describe('the templates of a task', () => {
  test.each(['utf8', 'utf16le'] as const)(
    'come from files in %s with a byte order mark, and keep line ends',
    async (encoding) => {
      task = new TemplatedTask([{ SourcePath: 'a.tpl', DestPath: 'local/a' }]);
      task.write('a.tpl', Buffer.from('\ufeffgrün {{ 1 }}\r\n', encoding));
      await task.prepare();
      expect(task.read('local/a')).toBe('grün 1\r\n');
    },
  );

  test('collect changes until the data has been quiet', async () => {
    await start([PASSWORD]);
    for (const password of ['second', 'third', 'fourth']) {
      setPassword(password);
      await task.clock.advance(4_900);
    }
    expect(task.read('local/password')).toBe('first');
    await task.clock.advance(100);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect(task.read('local/password')).toBe('fourth');
  });

  test('are rendered again only when data has arrived that they use', async () => {
    const numbers = Array.from({ length: 50 }, (_, i) => i);
    task = new TemplatedTask(
      numbers.map((i) => ({
        EmbeddedTmpl: `{{ with nomadVar "v${i}" }}{{ .x }}{{ end }}`,
        DestPath: `local/${i}`,
        ChangeMode: 'noop',
      })),
    );
    for (const i of numbers) task.api.setVariable(`v${i}`, { x: 'first' });
    await task.prepare();
    expect(task.renderings).toBe(2 * numbers.length);

    task.api.setVariable('v7', { x: 'second' });
    await task.clock.advance(5_000);
    await task.until(() => expect(task.read('local/7')).toBe('second'));
    expect(task.renderings).toBe(2 * numbers.length + 1);
  });

  test('notice data that changes while they are rendered for the start', async () => {
    task = new TemplatedTask([PASSWORD]);
    setPassword('first');
    task.duringRendering = async () => {
      if (task.renderings !== 2) return;
      setPassword('second');
      await task.clock.advance(0);
    };
    await task.prepare();
    expect(task.read('local/password')).toBe('first');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.read('local/password')).toBe('second'));
  });

  test('are rendered once for all changes during a slow rendering', async () => {
    await start([{ ...PASSWORD, ChangeMode: 'noop', Wait: { Min: 1e9 } }]);
    const slow = new Deferred<void>();
    task.duringRendering = () => slow.promise;
    task.renderings = 0;
    for (let n = 1; n <= 20; n += 1) {
      setPassword(`change ${n}`);
      await task.clock.advance(1_000);
    }
    slow.resolve();
    await task.until(() => expect(task.read('local/password')).toBe('change 20'));
    expect(task.renderings).toBe(2);
  });

  test('are not rendered again for each of many dependencies', async () => {
    const EmbeddedTmpl = '{{ range $n := loop 1000 }}{{ if nomadVarExists (print $n) }}{{ $n }}{{ end }}{{ end }}';
    task = new TemplatedTask([{ EmbeddedTmpl, DestPath: 'local/a' }]);
    task.api.setVariable('999', {});
    await task.prepare();
    expect(task.read('local/a')).toBe('999');
    expect(task.renderings).toBeLessThan(35);
  });

  test('fail if they read too much data together', async () => {
    const reading = (DestPath: string) => ({
      EmbeddedTmpl: `{{ range $n := loop 2501 }}{{ nomadVarExists (print "${DestPath}" $n) }}{{ end }}`,
      DestPath,
    });
    task = new TemplatedTask([reading('a'), reading('b')]);
    await expect(task.prepare()).rejects.toThrow('the templates of the allocation read more than 5000 variables');
  });

  test('fail if they write too many environment variables', async () => {
    task = new TemplatedTask([{ EmbeddedTmpl: '{{ sprig_repeat 300000 "A=1\\n" }}', DestPath: 'a', Envvars: true }]);
    await expect(task.prepare()).rejects.toThrow('with env of the task write more than 1048576 bytes');
  });

  test('do not wait for quiet data forever', async () => {
    await start([{ ...PASSWORD, Wait: { Min: 2e9, Max: 5e9 } }]);
    for (const password of ['second', 'third', 'fourth', 'fifth']) {
      setPassword(password);
      await task.clock.advance(1_500);
    }
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect(task.read('local/password')).toBe('fifth');
  });

  test('wait as long as each of them wants, and are written only if their own data has changed', async () => {
    const slow = { EmbeddedTmpl: '{{ with nomadVar "slow" }}{{ .x }}{{ end }}', DestPath: 'local/slow' };
    task = new TemplatedTask([PASSWORD, { ...slow, Wait: { Min: 30e9 } }]);
    setPassword('first');
    task.api.setVariable('slow', { x: 'a' });
    await task.prepare();
    task.api.setVariable('slow', { x: 'b' });
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect([task.read('local/password'), task.read('local/slow')]).toEqual(['second', 'a']);
    await task.clock.advance(25_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED, RESTARTED]));
    expect(task.read('local/slow')).toBe('b');
  });

  test('restart a task once if more changes come before its turn', async () => {
    await start([{ ...PASSWORD, Splay: 600e9 }]);
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.read('local/password')).toBe('second'));
    setPassword('third');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.read('local/password')).toBe('third'));
    expect(task.events).toEqual([]);
    await task.clock.advance(1_200_000);
    expect(task.events).toEqual([RESTARTED]);
  });

  test('keep the file of a variable that has been deleted, and go on with the others', async () => {
    const other = { EmbeddedTmpl: '{{ with nomadVar "other" }}{{ .x }}{{ end }}', DestPath: 'local/other' };
    task = new TemplatedTask([PASSWORD, other]);
    setPassword('first');
    task.api.setVariable('other', { x: 'a' });
    await task.prepare();
    task.api.set('/v1/var/other', undefined);
    await task.clock.advance(60_000);
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect([task.read('local/password'), task.read('local/other')]).toEqual(['second', 'a']);
  });

  test('follow data that they only begin to use after a change', async () => {
    const text = '{{ range nomadServices }}{{ range nomadService .Name }}{{ .Name }}:{{ .Port }} {{ end }}{{ end }}';
    const services = (...names: readonly string[]): void => {
      for (const name of names) task.api.set(`/v1/service/${name}`, [{ ServiceName: name, Port: 80 }]);
      task.api.set('/v1/services', [{ Namespace: 'default', Services: names.map((ServiceName) => ({ ServiceName })) }]);
    };
    task = new TemplatedTask([{ EmbeddedTmpl: text, DestPath: 'local/all' }]);
    services('api');
    await task.prepare();
    expect(task.read('local/all')).toBe('api:80 ');
    services('api', 'db');
    await task.clock.advance(10_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect(task.read('local/all')).toBe('api:80 db:80 ');
  });

  test('with `once` are written for the start only', async () => {
    await start([
      { ...PASSWORD, Once: true },
      { ...PASSWORD, DestPath: 'local/followed' },
    ]);
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    await task.prepare();
    expect([task.read('local/password'), task.read('local/followed')]).toEqual(['first', 'second']);
  });

  test('are written for each start with `render_templates`, also those with `once`', async () => {
    await start([{ ...PASSWORD, Once: true }], { RestartPolicy: { RenderTemplates: true } });
    setPassword('second');
    await task.clock.advance(60_000);
    expect(task.read('local/password')).toBe('first');
    await task.prepare();
    expect(task.read('local/password')).toBe('second');
  });
});

describe('a restart that waits for its turn', () => {
  test('withdraws the services of the group, unless only services have changed', async () => {
    const EmbeddedTmpl = `${PASSWORD.EmbeddedTmpl}{{ range nomadService "db" }}{{ .Port }}{{ end }}`;
    task = new TemplatedTask([{ ...PASSWORD, EmbeddedTmpl }]);
    const setPort = (Port: number): void => task.api.set('/v1/service/db', [{ ServiceName: 'db', Port }]);
    setPassword('first');
    setPort(1);
    await task.prepare();
    task.isQueued = true;
    setPort(2);
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual(['queued, keeping services']));
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events.slice(1)).toEqual(['queued, withdrawing services']));
  });

  test('does not hold back the signals of other templates', async () => {
    await start([PASSWORD, { ...PASSWORD, DestPath: 'local/b', ChangeMode: 'signal', ChangeSignal: 'SIGHUP' }]);
    task.isQueued = true;
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() =>
      expect(task.events).toEqual(['queued, withdrawing services', 'SIGHUP', 'Template re-rendered']),
    );
  });
});

describe('when the agent restarts, the templates of a running task', () => {
  test('are written again, and the task learns about changes once', async () => {
    const once = { EmbeddedTmpl: '{{ range nomadServices }}{{ .Name }}{{ end }}', DestPath: 'local/once', Once: true };
    await start([PASSWORD, once]);
    task.restartAgent();
    task.api.set('/v1/services', [{ Services: [{ ServiceName: 'new' }] }]);
    setPassword('second');
    await task.resume();
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect([task.read('local/password'), task.read('local/once')]).toEqual(['second', '']);
    await task.clock.advance(600_000);
    expect(task.events).toEqual([RESTARTED]);
    setPassword('third');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED, RESTARTED]));
  });

  test('are left alone until the task has its token again, because lists would seem empty without it', async () => {
    await start([PASSWORD]);
    task.restartAgent();
    task.token = undefined;
    setPassword('second');
    const { length } = task.api.requests;
    await task.resume();
    await task.clock.advance(60_000);
    expect(task.api.requests).toHaveLength(length);
    task.token = 'new token';
    await task.clock.advance(10_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
  });

  test('wait for the token as well if the task has to start again', async () => {
    const list = '{{ range nomadVarList }}{{ .Path }}{{ end }}';
    task = new TemplatedTask([{ EmbeddedTmpl: list, DestPath: 'local/list' }]);
    task.restartAgent();
    task.token = undefined;
    const prepared = task.prepare();
    await task.clock.advance(60_000);
    expect(task.read('local/list')).toBeUndefined();
    task.api.set('/v1/vars', [{ Namespace: 'default', Path: 'a', CreateIndex: 1, ModifyIndex: 1 }]);
    task.token = 'new token';
    await task.clock.advance(1_000);
    await prepared;
    expect(task.read('local/list')).toBe('a');
  });

  test('are written first if the task had not started yet', async () => {
    task = new TemplatedTask([PASSWORD]);
    const first = task.prepare().catch(() => undefined);
    await task.clock.advance(1_000);
    task.restartAgent();
    await first;
    await task.resume();
    const prepared = task.prepare();
    await task.clock.advance(60_000);
    expect(task.read('local/password')).toBeUndefined();
    setPassword('late');
    await task.clock.advance(0);
    await prepared;
    expect(task.read('local/password')).toBe('late');
    await task.clock.advance(600_000);
    expect(task.events).toEqual(['Missing: nomad.var.block(nomad/jobs/shop@default.global)']);
  });

  test('are all written again before its next start if a reboot has emptied secrets', async () => {
    await start([{ EmbeddedTmpl: 'X=1', DestPath: 'secrets/env', Once: true, Envvars: true }]);
    task.restartAgent();
    task.delete('secrets/env');
    await task.resume();
    await task.started();
    expect(await task.prepare()).toEqual({ X: '1' });
    expect(task.read('secrets/env')).toBe('X=1');
  });

  test('remember a change of which the task had not been told yet', async () => {
    await start([{ ...PASSWORD, Splay: 600e9 }]);
    setPassword('second');
    await task.clock.advance(5_000);
    await task.until(() => expect(task.read('local/password')).toBe('second'));
    task.restartAgent();
    await task.resume();
    expect(task.events).toEqual([]);
    await eventually(async () => {
      await task.clock.advance(600_000);
      expect(task.events).toEqual([RESTARTED]);
    });
    task.restartAgent();
    await task.resume();
    await task.clock.advance(600_000);
    expect(task.events).toEqual([RESTARTED]);
  });

  test('do nothing if their data is the same, and return the variables of the task', async () => {
    await start([{ ...PASSWORD, EmbeddedTmpl: `PW=${PASSWORD.EmbeddedTmpl}`, Envvars: true }]);
    task.restartAgent();
    expect(await task.resume()).toEqual({ PW: 'first' });
    await task.clock.advance(600_000);
    expect(task.events).toEqual([]);
  });
});

describe('while servers fail', () => {
  test('a task with `render_templates` restarts with the data that it has', async () => {
    await start([PASSWORD], { RestartPolicy: { RenderTemplates: true } });
    task.api.fail('no servers');
    task.write('local/password', Buffer.from('overwritten'));
    await task.prepare();
    expect(task.read('local/password')).toBe('first');
  });

  test('a task waits for its start, says why, and is given up in the end', async () => {
    task = new TemplatedTask([PASSWORD]);
    task.api.fail('no servers');
    const prepared = expect(task.prepare()).rejects.toThrow('Template failed: (dynamic): no servers');
    await task.clock.advance(600_000);
    await prepared;
    expect(task.events).toEqual(['Missing: nomad.var.block(nomad/jobs/shop@default.global) (no servers)']);
  });

  test('a running task keeps its files, is told about the outage once, and is updated afterwards', async () => {
    await start([PASSWORD, { ...PASSWORD, EmbeddedTmpl: '{{ range nomadServices }}{{ end }}', DestPath: 'local/x' }]);
    task.api.fail('no servers');
    await task.clock.advance(3_600_000);
    const told = 'Template data cannot be read, keeping the rendered files: no servers';
    expect(task.events).toEqual([told]);
    expect(task.read('local/password')).toBe('first');
    task.api.problem = undefined;
    setPassword('second');
    await task.clock.advance(120_000);
    await task.until(() => expect(task.events).toEqual([told, RESTARTED]));
    expect(task.read('local/password')).toBe('second');
  });
});

describe('templates on a node with Consul', () => {
  const encoded = (text: string): string => Buffer.from(text).toString('base64');

  test('read its keys and services, and follow them', async () => {
    const consul = new ExampleApi();
    consul.set('/v1/kv/app/host', [{ Key: 'app/host', Value: encoded('db.internal') }]);
    consul.set('/v1/kv/app', [
      { Key: 'app/host', Value: encoded('db.internal') },
      { Key: 'app/none', Value: null },
    ]);
    consul.set('/v1/catalog/services', { db: ['v1'], consul: [] });
    const Service = { ID: 'db-1', Service: 'db', Address: '10.0.0.7', Port: 5432 };
    consul.set('/v1/health/service/db', [
      { Node: { Node: 'n1' }, Service, Checks: [{ CheckID: 'up', Status: 'passing' }] },
      { Node: { Node: 'n2' }, Service, Checks: [{ CheckID: 'up', Status: 'critical' }] },
    ]);
    const EmbeddedTmpl = [
      '{{ key "app/host" }}',
      '{{ keyOrDefault "app/port" "5432" }}',
      '{{ range ls "app" }}{{ .Key }}={{ .Value }};{{ end }}',
      '{{ range service "db" }}{{ .Node }}:{{ .Address }}:{{ .Port }}{{ end }}',
      '{{ range services }}{{ .Name }};{{ end }}',
    ].join(' ');
    task = new TemplatedTask([{ EmbeddedTmpl, DestPath: 'local/a' }], {}, {}, consul);
    await task.prepare();
    expect(task.read('local/a')).toBe('db.internal 5432 host=db.internal;none=; n1:10.0.0.7:5432 consul;db;');
    expect(task.api.requests).toEqual([]);
    consul.set('/v1/kv/app/port', [{ Key: 'app/port', Value: encoded('5433') }]);
    await task.clock.advance(5_000);
    await task.until(() => expect(task.events).toEqual([RESTARTED]));
    expect(task.read('local/a')).toContain('db.internal 5433 ');
  });

  test.each([
    [false, undefined],
    [true, 'token of the agent'],
  ])('use its token if use_client_consul_token is %s', async (use_client_consul_token, token) => {
    const consul = new ExampleApi();
    consul.set('/v1/kv/a', [{ Key: 'a', Value: encoded('b') }]);
    task = new TemplatedTask(
      [{ EmbeddedTmpl: '{{ key "a" }}', DestPath: 'a' }],
      {},
      { use_client_consul_token },
      consul,
    );
    await task.prepare();
    expect([...consul.tokens]).toEqual([token]);
  });
});
