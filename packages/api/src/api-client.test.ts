import { expect, test } from '@jest/globals';
import { ApiClient } from './api-client.js';

test('a program can give a client a member named namespace', () => {
  class TeamClient extends ApiClient {
    override readonly namespace: string = 'team';
  }
  expect([new ApiClient(), new ApiClient({ namespace: 'a' }), new TeamClient()].map((each) => each.namespace)).toEqual([
    'default',
    'a',
    'team',
  ]);
  expect(Object.entries(Object.assign(new ApiClient(), { namespace: 'b' }))).toEqual([['namespace', 'b']]);
});
