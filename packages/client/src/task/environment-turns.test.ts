import { expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { jobSpec } from '@steppe/testing';
import { turnForEnvironment } from './environment-turns.js';

function turnOf(ID: string, ports: number): Promise<void> | undefined {
  const Networks = [{ DynamicPorts: Array.from({ length: ports }, (_, n) => ({ Label: `p${n}` })) }];
  const job = JOB_WIRE.decode(jobSpec(ID, { group: { Networks } }), 'Job');
  const [group] = job.taskGroups;
  const task = group?.tasks[0];
  if (group === undefined || task === undefined) throw new Error('there is no task');
  return turnForEnvironment({ job, group, task });
}

test('jobs with large environments take turns, and small environments do not wait', async () => {
  const order: string[] = [];
  const turns = ['a', 'a', 'a', 'b'].map(async (id) => {
    await turnOf(id, 100);
    order.push(id);
  });
  expect(turnOf('small', 5)).toBeUndefined();
  await Promise.all(turns);
  expect(order).toEqual(['a', 'b', 'a', 'a']);
});
