import { expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { APP_NOTES } from './app-notes.js';

const PROGRAM = { module: 'local/app/server.js', run: 'program' };
const SITE = { module: 'local/helper/main.mjs', args: ['site', 'dist'] };
const app = (rules?: string): object => ({ steppe_deploy: 'true', ...(rules && { steppe_deploy_rules: rules }) });

test.each<[object, object, string, readonly string[]]>([
  [app('4'), PROGRAM, 'TOKEN', []],
  [app('3'), PROGRAM, 'TOKEN', ['"buildEnv"']],
  [{ steppe_deploy_rules: '3' }, PROGRAM, 'TOKEN', ['"buildEnv"']],
  [app('3'), PROGRAM, 'VITE_API', []],
  [app('2'), PROGRAM, 'NODE_OPTIONS', ['rules of 0.4.0']],
  [app(), PROGRAM, 'TOKEN', ['rules of 0.3.0']],
  [app('3'), SITE, 'VITE_API', ['no link']],
  [app('4'), SITE, 'VITE_API', []],
])('a job with %j, %j and the value %s gets the notes %j', (Meta, Config, name, texts) => {
  const Tasks = [{ Config, Env: { [name]: `\${secret.env.${name}-1700000000000}` } }];
  const job = { ID: 'shop', Type: 'service', Meta, TaskGroups: [{ Tasks }] } as unknown as Job;
  expect(APP_NOTES.filter(({ applies }) => applies(job)).map(({ text }) => text)).toEqual(
    texts.map((text) => expect.stringContaining(text)),
  );
});
