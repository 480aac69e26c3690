import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readProcfile } from './procfile.js';

const read = (text: string, name = 'Procfile') =>
  readProcfile(writeFiles(createTempDirectory(), { [name]: text }), undefined);

test.each([
  '---\nweb: node a.js',
  'Web: node a.js',
  '  WEB :node a.js  ',
  "web: node a.js # Bob's server && more",
  '"web: node a.js" \r\n',
  'web: "node a.js"',
  'web: node \\\n  a.js',
  'web:\u00a0node\u00a0a.js\u200b',
  '# old \\\nweb: node a.js',
])('%j is the web process', (text) => {
  expect(read(text)).toEqual({ commands: { web: 'node a.js' }, warnings: [] });
});

test.each(['a "b # c" d#e \\# f', '"a" "b"', 'a --url http://b:80'])('the command %j stays whole', (worker) => {
  expect(read(`worker: ${worker}`)).toEqual({ commands: { worker }, warnings: [] });
});

test.each([
  ['web: a\nweb: b', 'line 2: this replaces'],
  ['# web: a', 'names no process'],
  ['webb: a', 'gets no port'],
  ['server: a', 'gets no port'],
  ['web: a\nadmin: b -p $PORT', 'gets no port'],
  ['relase: a', 'Only "release" runs once'],
  ['postdeploy: a', 'Only "release" runs once'],
  ['web: a \u2013port 1', 'typographic'],
  ['web: a -p %PORT%', 'Windows'],
  ['web: a worker: b', 'Give each process a line'],
  ['web: a // the server', 'A comment begins with #'],
])('%j gets a warning', (text, warning) => {
  expect(read(text).warnings).toEqual([expect.stringContaining(warning)]);
});

test('a file with nearly the right name gets a warning, but one for development does not', () => {
  expect(read('web: a', 'Procfile.txt').warnings).toEqual([expect.stringContaining('Procfile.txt is not followed')]);
  expect(read('web: a', 'Procfile.dev')).toEqual({ commands: {}, warnings: [] });
});
