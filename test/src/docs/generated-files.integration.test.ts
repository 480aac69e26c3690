import { test } from '@jest/globals';
import { root } from '../workspace/workspace-dirs.js';
import { CONTRACT_LIST, contractList } from './contract-list.js';
import { expectGenerated } from './expect-generated.js';
import { generatedFiles } from './generated-files.js';

test(`${CONTRACT_LIST} is up to date`, () => {
  expectGenerated(CONTRACT_LIST, contractList(root));
});

test.each(Object.entries(generatedFiles(root)))('%s is up to date', async (path, generate) => {
  expectGenerated(path, await generate(path));
});
