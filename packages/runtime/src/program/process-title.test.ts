import { expect, test } from '@jest/globals';
import { taskProcessTitle } from './process-title.js';

const allocId = '5f3a9c1e-0000-4000-8000-000000000000';

test.each([
  ['web', 'web'],
  ['größe-1.x_y', 'größe-1.x_y'],
  ['a b\n\u001B[2J\0$(id)', 'a_b___2J___id_'],
  ['x'.repeat(1_000), 'x'.repeat(40)],
])('shows a task name as one short word (%#)', (taskName, shown) => {
  expect(taskProcessTitle('task', { taskName, allocId })).toBe(`steppe-task ${shown} 5f3a9c1e`);
});
