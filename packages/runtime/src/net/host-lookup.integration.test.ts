import { afterEach, expect, jest, test } from '@jest/globals';
import dns from 'node:dns';
import { EventEmitter } from 'node:events';
import { abandonLookups, lookUpHost } from './host-lookup.js';

afterEach(() => void jest.restoreAllMocks());

(process.platform === 'linux' ? test : test.skip)(
  'a name that hangs holds one thread however many callers it has, and other names still resolve',
  async () => {
    const answers: ((error: null, addresses: object[]) => void)[] = [];
    const real = jest.spyOn(dns, 'lookup').mockImplementation(((_name: string, _options: object, answer: never) => {
      answers.push(answer);
    }) as never);
    const callers = Array.from({ length: 20 }, () => lookUpHost('hangs.invalid'));
    expect(await lookUpHost('localhost', { family: 4 })).toEqual([{ address: '127.0.0.1', family: 4 }]);
    expect(real).toHaveBeenCalledTimes(1);
    const execve = jest.fn();
    const [withExecve, without] = [Object.assign(new EventEmitter(), { execve }), new EventEmitter()];
    expect([withExecve, without].map((each) => abandonLookups(each as never))).toEqual([[], ['hangs.invalid']]);
    withExecve.emit('exit', 3);
    expect(execve.mock.calls).toEqual([['/bin/sh', ['sh', '-c', 'exit 3']]]);
    answers[0]?.(null, [{ address: '192.0.2.1', family: 4 }]);
    expect(new Set((await Promise.all(callers)).map(([first]) => first?.address))).toEqual(new Set(['192.0.2.1']));
    expect(abandonLookups(without as never)).toEqual([]);
  },
);
