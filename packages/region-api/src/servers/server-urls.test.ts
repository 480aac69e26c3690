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

test('outer addresses are listed apart from the inner ones', () => {
  const members = ['10.0.0.1', '192.0.2.1'].map((host) => ({
    status: 'alive',
    tags: { region: 'one', https_addr: `${host}:4646`, outer_addr: '192.0.2.1' },
  }));
  const urls = new ServerUrls({ config: { region: 'one' }, membership: { members: () => members } } as never);
  expect(urls.outerText()).toBe('https://10.0.0.1:4646=https://192.0.2.1:4646');
});
