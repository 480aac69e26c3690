import { afterEach, describe, expect, jest, test } from '@jest/globals';
import type { ProvidedSecret, TemplateFunction } from '@steppe/extension';
import { SecretProviders } from '../secrets/secret-providers.js';
import { TemplatedTask } from '../testing/templated-task.js';
import { AgentFunctions } from './agent-functions.js';

let task: TemplatedTask;
afterEach(() => task.remove());

const withTemplate = (
  EmbeddedTmpl: string,
  settings: ConstructorParameters<typeof TemplatedTask>[2] = {},
): TemplatedTask => (task = new TemplatedTask([{ EmbeddedTmpl, DestPath: 'local/out' }], {}, settings));

/** Lets time pass until the task has an event or has failed. */
async function firstProblem(): Promise<string> {
  task.prepare().catch((error: Error) => task.events.push(error.message));
  await task.until(() => {
    if (task.events.length === 0) void task.clock.advance(1_000);
    expect(task.events).not.toEqual([]);
  });
  return task.events.join('\n');
}

describe('a template function', () => {
  test('gets JSON arguments and the identity of the task, once for equal arguments', async () => {
    const call = jest.fn<TemplateFunction['call']>(async (args) => ({ args, port: 8_080_000 }));
    withTemplate('{{ (echo "a" 1 true (parseJSON "[null]")).args | toJSON }} {{ (echo).port }} {{ (echo).port }}');
    await task.extend([{ name: 'echo', call }]).prepare();
    expect(task.read('local/out')).toBe('["a",1,true,[null]] 8080000 8080000');
    expect(call).toHaveBeenCalledTimes(2);
    expect(call.mock.calls[0]?.[1]).toMatchObject({
      namespace: 'default',
      jobId: 'shop',
      group: 'front',
      task: 'web',
      allocationId: 'alloc',
      token: 'token of the task',
    });
  });

  test('is never called with the placeholder of missing data', async () => {
    const call = jest.fn<TemplateFunction['call']>(([text]) => `${String(text)}!`);
    await withTemplate('{{ "a" | loud | loud }}')
      .extend([{ name: 'loud', call }])
      .prepare();
    expect(call.mock.calls.map(([args]) => args)).toEqual([['a'], ['a!']]);
  });

  test.each<[string, TemplateFunction['call'], string]>([
    ['{{ f }}', () => undefined, 'function "f": the result is not a JSON value'],
    ['{{ f }}', () => 'x'.repeat(2 ** 20), 'larger than 1 MiB'],
    [
      '{{ f "hunter22" }}',
      ([text], { token }) => Promise.reject(new Error(`${String(text)}, ${token}`)),
      '[redacted], [redacted]',
    ],
    ['{{ f }}', () => JSON.parse('hunter22') as unknown, 'function "f": SyntaxError)'],
    ['{{ f | parseInt }}', () => 'hunter22', '[redacted]'],
    ['{{ f (sprig_repeat 5000 "x") }}', () => 1, 'the arguments of f are longer'],
  ])('fails safely: %s %#', async (source, call, text) => {
    withTemplate(source).extend([{ name: 'f', call }]);
    const problem = await firstProblem();
    expect(problem).toContain(text);
    expect(problem).not.toContain('hunter22');
  });

  test('that hangs is called again', async () => {
    const call = jest.fn<TemplateFunction['call']>(() => 'done').mockReturnValueOnce(new Promise(() => undefined));
    const prepared = withTemplate('{{ f }}')
      .extend([{ name: 'f', call }])
      .prepare();
    await task.until(() => expect(call).toHaveBeenCalled());
    await task.clock.advance(11_000);
    await prepared;
    expect([task.read('local/out'), call.mock.calls[0]?.[1].signal.aborted]).toEqual(['done', true]);
  });

  test('is called only so often', async () => {
    withTemplate('{{ range loop 101 }}{{ f . }}{{ end }}').extend([{ name: 'f', call: () => 1 }]);
    await expect(task.prepare()).rejects.toThrow('more than 100 calls');
  });

  test('can be denied', async () => {
    withTemplate('{{ acmeKey }}', { function_denylist: ['acme*'] }).extend([{ name: 'acmeKey', call: () => 1 }]);
    await expect(task.prepare()).rejects.toThrow('function is disabled');
  });

  test.each(['nomadVar', 'printf', 'range', 'nil', 'secretFrom', 'a-b'])('cannot be named %s', (name) => {
    withTemplate('');
    const functions = [{ name, call: () => 1 }];
    expect(() => new AgentFunctions({ functions, providers: new SecretProviders([]) })).toThrow(`function "${name}"`);
  });
});

describe('secretFrom', () => {
  const SOURCE = '{{ (secretFrom "safe" "db" "role=a=b").password }}';

  test('reads again after the TTL, and keeps the file while the provider fails', async () => {
    const read = jest.fn((_request: unknown): ProvidedSecret => ({ values: { password: 'second' } }));
    read.mockReturnValueOnce({ values: { password: 'first' }, ttlMs: 60_000 }).mockImplementationOnce(() => {
      throw new Error('sealed');
    });
    await withTemplate(SOURCE)
      .extend([], [{ name: 'safe', read }])
      .prepare();
    expect(read.mock.calls[0]?.[0]).toEqual({ path: 'db', parameters: { role: 'a=b' } });
    await task.clock.advance(60_000);
    expect([read.mock.calls.length, task.read('local/out')]).toEqual([2, 'first']);
    await task.clock.advance(10_000);
    await task.until(() => expect(task.events).toEqual(['Template with change_mode restart re-rendered']));
    expect(task.read('local/out')).toBe('second');
  });

  test.each([
    [undefined, 'Missing: secretFrom(safe, db) (provider "safe", path "db": not found)'],
    [{ password: 'hunter22' }, 'the result must have "values"'],
    [{ values: { port: 1 } }, 'an object of strings'],
    [{ values: {}, ttlMs: '1s' }, 'ttlMs is not a number'],
  ])('waits while the result is %j', async (result, text) => {
    withTemplate(SOURCE).extend([], [{ name: 'safe', read: () => result as ProvidedSecret | undefined }]);
    expect(await firstProblem()).toContain(text);
  });

  test.each([
    [SOURCE, 'provider "safe", path "db": this node has no such provider'],
    ['{{ secretFrom "safe" }}', 'secretFrom takes a provider, a path'],
  ])('fails at once for %s', async (source, text) => {
    await expect(withTemplate(source).prepare()).rejects.toThrow(text);
  });
});
