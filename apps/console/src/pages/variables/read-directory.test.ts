import { expect, test } from '@jest/globals';
import type { Page, VariableMetadata } from '@steppe/api';
import { readDirectory } from './read-directory.js';

const PAGE_SIZE = 6;

/** Answers as an agent does: page by page, in the order of namespaces and paths. */
class Variables {
  requests = 0;
  readonly #keys: readonly string[];

  constructor(keys: readonly string[]) {
    this.#keys = keys.toSorted();
  }

  readonly page =
    (directory: string) =>
    (from = ''): Promise<Page<readonly VariableMetadata[]>> => {
      this.requests += 1;
      const found = this.#keys.filter((key) => key >= from && key.slice(key.indexOf('/') + 1).startsWith(directory));
      const value = found.slice(0, PAGE_SIZE).map((key) => {
        const [Namespace = ''] = key.split('/');
        const none = { CreateIndex: 1, CreateTime: 0, ModifyIndex: 1, ModifyTime: 0 };
        return { ...none, Namespace, Path: key.slice(Namespace.length + 1) };
      });
      const nextToken = found[PAGE_SIZE];
      return Promise.resolve({ value, index: this.requests, ...(nextToken === undefined ? {} : { nextToken }) });
    };
}

const summary = async (keys: readonly string[], directory = '') => {
  const { value } = await readDirectory(directory, new Variables(keys).page(directory));
  return {
    directories: value.directories.map(({ name, count, hasMore }) => `${name} ${count}${hasMore ? '+' : ''}`),
    variables: value.variables.map(({ Namespace, Path }) => `${Namespace} ${Path}`),
  };
};

test('separates what is directly in a directory from what is below', async () => {
  const keys = ['a/shop', 'a/shop/db', 'a/shop/eu/db', 'a/shop/eu/mail', 'b/shop/eu/db', 'b/shopping'];
  expect(await summary(keys)).toEqual({ directories: ['shop 4'], variables: ['a shop', 'b shopping'] });
  expect(await summary(keys, 'shop/')).toEqual({ directories: ['eu 3'], variables: ['a shop/db'] });
});

test('continues behind a directory with many variables', async () => {
  const many = Array.from({ length: 100 }, (_, index) => `a/big/${index}`);
  const variables = new Variables([...many, 'a/big-one', 'a/big0', 'a/small/1', 'b/big/1']);
  const { value, index } = await readDirectory('', variables.page(''));
  expect(value.directories).toEqual([
    { name: 'big', count: 6, hasMore: true },
    { name: 'small', count: 1, hasMore: false },
  ]);
  expect(value.variables.map(({ Path }) => Path)).toEqual(['big-one', 'big0']);
  expect(variables.requests).toBe(2);
  // What changes between two of the requests wakes the next one.
  expect(index).toBe(1);
});

test('shows variables with an empty name as such, not as directories', async () => {
  expect(await summary(['a//top', 'a/end/', 'a//b/c', 'a/x//'])).toEqual({
    directories: ['/b 1', 'x 1'],
    variables: ['a /top', 'a end/'],
  });
});
