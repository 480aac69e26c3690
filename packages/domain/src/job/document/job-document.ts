import { isObject } from '@steppe/values/internal';

/** A value in a {@link JobDocument}; integers beyond 2^53 are a `bigint`. */
export type DocumentValue =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | readonly DocumentValue[]
  | DocumentBlock;

/** A block or a map within a job, with the field names of the JSON. */
export interface DocumentBlock {
  readonly [name: string]: DocumentValue;
}

/**
 * A job as its author wrote it: the API's JSON with its exact field names, in which omitted values are `null` or
 * absent. Unlike a `Job`, it distinguishes a count of 0 from no count.
 */
export type JobDocument = DocumentBlock;

const isBlock = (value: DocumentValue): value is DocumentBlock => isObject(value);

/** The block in a field; `undefined` if there is none. */
export const blockIn = (block: DocumentBlock, name: string): DocumentBlock | undefined => {
  const value = block[name];
  return isBlock(value) ? value : undefined;
};

/** The blocks in a field that may have several. */
export const blocksIn = (block: DocumentBlock, name: string): readonly DocumentBlock[] => {
  const value = block[name];
  return Array.isArray(value) ? value.filter((item) => isBlock(item)) : [];
};

/** A string field; empty if not given. */
export const textIn = (block: DocumentBlock, name: string): string => {
  const value = block[name];
  return typeof value === 'string' ? value : '';
};

/** A numeric field; 0 if not given. */
export const numberIn = (block: DocumentBlock, name: string): number => {
  const value = block[name];
  return typeof value === 'number' ? value : 0;
};

/** Merges blocks of one kind. The last given value of each field wins. */
export function merged(...blocks: readonly (DocumentBlock | undefined)[]): DocumentBlock {
  const fields: Record<string, DocumentValue> = {};
  for (const block of blocks) {
    for (const name in block) if (!isAbsent(block[name])) fields[name] = block[name];
  }
  return fields;
}

export const isAbsent = (value: DocumentValue): value is null | undefined => value === null || value === undefined;

/** Replaces each block in a list of blocks. A block without the list is returned unchanged. */
export const withEach = (
  block: DocumentBlock,
  name: string,
  change: (item: DocumentBlock) => DocumentBlock,
): DocumentBlock => (isAbsent(block[name]) ? block : { ...block, [name]: blocksIn(block, name).map(change) });

/** Does the same for a field with at most one block. */
export const withBlock = (
  block: DocumentBlock,
  name: string,
  change: (item: DocumentBlock) => DocumentBlock,
): DocumentBlock => {
  const given = blockIn(block, name);
  return given === undefined ? block : { ...block, [name]: change(given) };
};
