import { expect, test } from '@jest/globals';
import { ServerUrls } from './server-urls.js';

test('the addresses follow the members', () => {
  const member = (host: string, status = 'alive') => ({ status, tags: { region: 'one', https_addr: `${host}:4646` } });
  let members = [member('a')];
  const urls = new ServerUrls({ config: { region: 'one' }, membership: { members: () => members } } as never);
  expect(urls.text()).toBe('https://a:4646');
  members = [member('a', 'left'), member('b')];
  expect(urls.text()).toBe('https://b:4646');
});
