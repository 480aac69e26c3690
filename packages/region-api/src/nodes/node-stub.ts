import { encodeNodeResources, encodeNodeStub, type Node } from '@steppe/domain';
import type { Query } from '@steppe/http';
import { parseGoBool } from '@steppe/values';

export interface NodeStubOptions {
  /** Includes the name of the operating system. */
  readonly os: boolean;
  readonly resources: boolean;
}

export const nodeStubOptions = (query: Query): NodeStubOptions => ({
  os: parseGoBool(query.get('os')) ?? false,
  resources: parseGoBool(query.get('resources')) ?? false,
});

/** Encodes a node for lists. */
export function nodeStub(node: Node, { os, resources }: NodeStubOptions): object {
  // The stub is a new object, so it need not be copied.
  return Object.assign(
    encodeNodeStub(node),
    resources ? encodeNodeResources(node) : undefined,
    os ? { Attributes: { 'os.name': node.attributes['os.name'] ?? '' } } : undefined,
  );
}
