import { PACKAGE_SETTINGS } from '@steppe/apps/internal';
import { toJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { defineCommand } from '../shared/command.js';

export const appSchema = defineCommand({
  flags: {},
  takes: '',
  help: 'Prints a JSON schema for package.json, with which editors complete and check the settings under "steppe".',
  run: ({ io }) => {
    io.writeOut(`${JSON.stringify(toJsonSchema(v.object({ steppe: v.optional(PACKAGE_SETTINGS) })), undefined, 2)}\n`);
    return Promise.resolve(0);
  },
});
