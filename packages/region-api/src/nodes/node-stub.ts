import { encodeNodeResources, encodeNodeStub, type Node } from '@steppe/domain';
import type { Query } from '@steppe/http';
import { parseGoBool } from '@steppe/values';
import { ROW_TEXTS } from '../shared/cached-view.js';

export interface NodeStubOptions {
  /** Includes the name of the operating system. */
  readonly os: boolean;
  readonly resources: boolean;
}

export const nodeStubOptions = (query: Query): NodeStubOptions => ({
  os: parseGoBool(query.get('os')) ?? false,
  resources: parseGoBool(query.get('resources')) ?? false,
});

/** Shows nodes as the items of a list, whose JSON is cached. */
export const nodeStubView = ROW_TEXTS.cachedByFlags(nodeStub);

function nodeStub(node: Node, { os, resources }: NodeStubOptions): object {
  // The stub is a new object, so it need not be copied.
  return Object.assign(
    encodeNodeStub(node),
    resources ? encodeNodeResources(node) : undefined,
    os ? { Attributes: { 'os.name': node.attributes['os.name'] ?? '' } } : undefined,
  );
}
