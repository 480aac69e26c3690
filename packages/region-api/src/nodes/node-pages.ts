import type { Node } from '@steppe/domain';
import { encodeNode, encodeNodeStub } from '@steppe/domain';
import type { ListQuery, StateSnapshot } from '@steppe/state';
import { NODES, readList } from '@steppe/state';
import type { NodePage } from '../shared/cluster-view.js';
import { listKey } from '../shared/list-key.js';

/** Maximum number of cached pages. */
const MAX_PAGES = 100;

/** Reads pages of the node list. Returns the same object for the same query until a node changes. */
export class NodePages {
  readonly #pages = new Map<string, NodePage>();
  #revision = 0;

  /** @throws FILTER_INVALID, FILTER_NOT_APPLICABLE */
  read(snapshot: StateSnapshot, query: ListQuery): NodePage {
    const revision = snapshot.revision(NODES);
    if (revision !== this.#revision || this.#pages.size >= MAX_PAGES) this.#pages.clear();
    this.#revision = revision;
    const { prefix, filter, nextToken, perPage, reverse } = query;
    const key = listKey([prefix, filter, nextToken, perPage, reverse]);
    const known = this.#pages.get(key);
    if (known !== undefined) return known;
    const { index: _, ...page } = readList(snapshot, NODES, query, { view: nodeFields });
    this.#pages.set(key, page);
    return page;
  }
}

/** Fields available to filters: those of the complete node, and those that only exist in the list. */
function nodeFields(node: Node): object {
  const fields = FIELDS.get(node) ?? { ...encodeNodeStub(node), ...encodeNode(node) };
  FIELDS.set(node, fields);
  return fields;
}

/** Node objects are immutable, so entries never go stale. */
const FIELDS = new WeakMap<Node, object>();
