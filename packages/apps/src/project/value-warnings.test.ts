import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { TERMS } from '../terms.js';
import { frameworkNamed } from './frameworks.js';
import { envFileWarnings, valueWarnings } from './value-warnings.js';

test.each([
  [{ NODE_ENV: 'development' }, [/^NODE_ENV is set for development/]],
  [{ A: 'postgres://u:sesame@localhost:5432/a', HOST: '127.0.0.1' }, [/^localhost in A, HOST means/]],
  [{ H: 'db', A: 'postgres://${H}/a', B: '$H/sesame' }, [/^the \$ in A, B is stored/]],
  [{ NODE_ENV: 'production', A: 'pa$$word', B: 'https://localhost.example.com' }, []],
])('the values %j get the warnings %j', (values, warnings) => {
  expect(valueWarnings(new Map(Object.entries(values)))).toEqual(warnings.map((each) => expect.stringMatching(each)));
});

test('values that only this machine has are named', () => {
  const directory = writeFiles(createTempDirectory(), {
    '.env.local': 'NEXT_PUBLIC_A=1\nNEXT_PUBLIC_B=1\nKEY=1\nPORT=1',
  });
  expect(
    envFileWarnings(directory, new Map([['NEXT_PUBLIC_B', '2']]), frameworkNamed('Next.js'), TERMS.command),
  ).toEqual([
    expect.stringContaining('the build takes NEXT_PUBLIC_A from .env.local'),
    expect.stringContaining('the app will not have KEY of .env.local'),
  ]);
});
