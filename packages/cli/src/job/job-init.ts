import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { errorMessage, type FlagTable } from '@steppe/values';
import { writeFileSync } from 'node:fs';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { exampleJob } from './job-examples.js';

const DEFAULT_FILE = 'example.nomad.hcl';
/** Path of the variables that contain the cluster's own templates. */
const TEMPLATES = 'nomad/job-templates/';
const MODE = 0o660;

const FLAGS = {
  ...CLIENT_FLAGS,
  short: { kind: 'bool', usage: 'write an example without comments' },
  connect: { kind: 'bool', usage: 'write an example with a service mesh, which Steppe cannot run' },
  template: { kind: 'string', usage: `write the template of this name, from the variable ${TEMPLATES}NAME` },
  'list-templates': { kind: 'bool', usage: 'print the names of all templates' },
} as const satisfies FlagTable;

export const jobInit = defineCommand({
  flags: FLAGS,
  takes: '[<file>]',
  help: `Writes an example job to a new file, by default ${DEFAULT_FILE}.`,
  run: async ({ flags, args, io }) => {
    const [file = DEFAULT_FILE] = args;
    if (flags['list-templates'] === true) {
      const names = await fetchTemplateNames(createCommandClient({ flags, io }));
      io.writeOut(`Use steppe job init -template=<template> with any of the following:\n  ${names.join('\n  ')}\n`);
      return 0;
    }
    const text =
      flags.template === undefined
        ? exampleJob({ isShort: flags.short === true, hasConnect: flags.connect === true })
        : await fetchTemplate(createCommandClient({ flags, io }), flags.template);
    writeNew(file, text);
    io.writeOut(`Example job file written to ${file}\n`);
    return 0;
  },
});

function writeNew(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: 'wx', mode: MODE });
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    const problem = exists ? `Job '${file}' already exists` : `Failed to write '${file}': ${errorMessage(error)}`;
    throw new Error(problem, { cause: error });
  }
}

async function fetchTemplateNames(client: ApiClient): Promise<readonly string[]> {
  const found = await orNotFound('Error retrieving job templates from the server: ', () =>
    client.get('/v1/vars', { prefix: TEMPLATES }),
  );
  const names = (found ?? []).map(({ Path }) => Path.slice(TEMPLATES.length));
  if (names.length === 0) throw new Error('No variables in nomad/job-templates');
  return names;
}

async function fetchTemplate(client: ApiClient, name: string): Promise<string> {
  const variable = await orNotFound('Error retrieving the job template: ', () =>
    client.get('/v1/var/{path}', { path: `${TEMPLATES}${name}` }),
  );
  if (variable === undefined) throw new Error(`Variable not found: ${TEMPLATES}${name}`);
  const template = variable.Items?.['template'];
  if (template === undefined) throw new Error(`The variable ${TEMPLATES}${name} has no item "template"`);
  return template;
}

/** The response to a request; `undefined` if the object does not exist. Other errors get `prefix` in front. */
async function orNotFound<T>(prefix: string, operation: () => Promise<T>): Promise<T | undefined> {
  try {
    return await operation();
  } catch (error) {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw new Error(`${prefix}${errorMessage(error)}`, { cause: error });
  }
}
