import { expect, test } from '@jest/globals';
import { queryObjects } from 'node:v8';
import { TemplatedTask } from '../testing/templated-task.js';

test('a task that waits for missing data retains nothing of its waits', async () => {
  const template = { EmbeddedTmpl: '{{ with nomadVar "late" }}{{ .x }}{{ end }}', DestPath: 'local/x' };
  const task = new TemplatedTask([template]);
  const promisesAfter = async (waits: number): Promise<number> => {
    for (let i = 0; i < waits; i += 1) await task.clock.advance(3_000);
    return queryObjects(Promise, { format: 'count' });
  };
  try {
    const prepared = task.prepare();
    await task.until(() => expect(task.clock.pending).toBeGreaterThan(0));
    const before = await promisesAfter(20);
    expect((await promisesAfter(500)) - before).toBeLessThan(250);
    task.api.setVariable('late', { x: 'here' });
    await prepared;
    expect(task.read('local/x')).toBe('here');
  } finally {
    task.remove();
  }
});
