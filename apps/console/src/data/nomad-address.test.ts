import { expect, test } from '@jest/globals';
import { consolePathOf } from './nomad-address.js';

test.each([
  ['/jobs/web@default/versions', '/jobs/web@default?tab=versions'],
  ['/jobs/web@default/definition/', '/jobs/web@default?tab=definition'],
  ['/jobs/web@default/clients', '/jobs/web@default?tab=allocations'],
  ['/jobs/web@default/services/shop', '/jobs/web@default'],
  ['/jobs/mail%2Fdispatch-1@apps/work', '/jobs/mail%2Fdispatch-1@apps'],
  ['/allocations/0a1b/fs/local/a.txt', '/allocations/0a1b?tab=files'],
  ['/allocations/0a1b/server/logs', '/allocations/0a1b?log=server'],
  ['/clients/0a1b/monitor', '/agent?of=node:0a1b'],
  ['/servers/alder.global', '/servers'],
  ['/settings/tokens', '/access'],
  ['/administration/namespaces/apps', '/namespaces'],
  ['/administration/policies/readers', '/access'],
  ['/csi/volumes/data@apps', '/storage/volumes/csi/data@apps'],
  ['/storage/plugins', '/storage?tab=plugins'],
  ['/storage/plugins/nfs/allocations', '/storage/plugins/nfs'],
  ['/optimize', undefined],
])('%s is shown at %s', (path, place) => {
  expect(consolePathOf(path)).toBe(place);
});
