import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { compareProgram } from './compare-program.js';

const buildOf = (name: string, code: number) => ({
  name,
  checkout: writeFiles(createTempDirectory(), {
    'packages/sample/index.js': `exports.code = ${code};`,
    'apps/server/dist/bundle/main.mjs': `console.error('steppe', '${name}');`,
    'docs/extending/node_modules/express/index.js': '',
    'docs/extending/node_modules/inversify/index.js': '',
  }),
});
const [before, after] = [buildOf('old', 0), buildOf('new', 3)];
const compare = (name: string, text: string) =>
  compareProgram(join(writeFiles(createTempDirectory(), { [name]: text }), name), before, after);

test('shows how the exit code of a module and the output of a script differ', () => {
  expect(compare('a.cjs', "process.exit(require('@steppe/sample').code)")).toEqual({
    isSame: false,
    text: expect.stringMatching(/^--- old\n\+\+\+ new\n[^]*-exit: 0\n\+exit: 3\n$/),
  });
  expect(compare('a.sh', 'steppe').text).toContain(' stderr:\n-steppe old\n+steppe new\n');
});

test('paths and times make no difference', () => {
  expect(compare('a.cjs', "console.log(__dirname, require.resolve('@steppe/sample'), new Date())")).toEqual({
    isSame: true,
    text: 'stdout:\nDIRECTORY CHECKOUT/packages/sample/index.js TIME\nstderr:\nexit: 0\n',
  });
});
