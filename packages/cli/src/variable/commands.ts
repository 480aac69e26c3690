import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const VARIABLE_GROUP: CommandGroup = {
  synopses: { var: 'manage variables' },
  commands: [
    {
      name: 'var get',
      synopsis: 'show a variable',
      load: async () => (await import('./variable.js')).varGet,
    },
    {
      name: 'var init',
      synopsis: 'write an example variable specification',
      load: async () => (await import('./variable-init.js')).varInit,
    },
    {
      name: 'var list',
      synopsis: 'list variables',
      load: async () => (await import('./variable.js')).varList,
    },
    {
      name: 'var lock',
      synopsis: 'run a command while holding the lock of a variable',
      load: async () => (await import('./variable-lock.js')).varLock,
    },
    {
      name: 'var purge',
      synopsis: 'delete a variable',
      load: async () => (await import('./variable.js')).varPurge,
    },
    {
      name: 'var put',
      synopsis: 'create or replace a variable',
      load: async () => (await import('./variable.js')).varPut,
    },
  ],
  kinds: [
    objectKind({
      name: 'variable',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/vars', query, options),
      names: (variables) => variables.map(({ Path }) => Path),
    }),
  ],
};
