import { encodeNode, encodeNodeStub, type Node } from '@steppe/domain';
import { isUnheard } from '@steppe/domain/internal';
import { REQUEST_SLICER, SharedSteps, type SliceOptions, type Steps } from '@steppe/runtime/internal';
import type { ListQuery, StateSnapshot } from '@steppe/state';
import { listSteps, NODES } from '@steppe/state/internal';
import { LRUCache } from '@steppe/values/internal';
import type { NodePage } from '../shared/cluster-view.js';
import { ListKeys } from '../shared/list-key.js';

/** Maximum number of cached pages. */
const MAX_PAGES = 100;
/** In a larger region, the fields for filters are not cached, because they take several kilobytes per node. */
const MAX_CACHED_NODES = 2_000;

/** Reads pages of the node list. Returns the same object for the same query until a node changes. */
export class NodePages {
  readonly #pages = new LRUCache<string, SharedSteps<NodePage>>({ max: MAX_PAGES });
  readonly #keys = new ListKeys();
  #revision = 0;

  /** @throws FILTER_INVALID, FILTER_NOT_APPLICABLE */
  read(snapshot: StateSnapshot, query: ListQuery, options: SliceOptions): NodePage | Promise<NodePage> {
    const revision = snapshot.revision(NODES);
    if (revision !== this.#revision) this.#pages.clear();
    this.#revision = revision;
    const { prefix, filter, nextToken, perPage, reverse } = query;
    const key = this.#keys.of([prefix, filter, nextToken, perPage, reverse]);
    let page = this.#pages.get(key);
    if (page === undefined) this.#pages.set(key, (page = new SharedSteps(pageIn(snapshot, query))));
    return page.result ?? REQUEST_SLICER.run(page.join(), options);
  }
}

function* pageIn(snapshot: StateSnapshot, query: ListQuery): Steps<NodePage> {
  const view = snapshot.count(NODES) <= MAX_CACHED_NODES ? cachedFields : nodeFields;
  const { index: _, ...page } = yield* listSteps(snapshot, NODES, query, { view });
  return page;
}

/** Fields available to filters: those of the complete node, and those that only exist in the list. */
const nodeFields = (node: Node): object => ({
  ...encodeNodeStub(node),
  ...encodeNode(node),
  // Replies omit it when it is false, and a filter fails on a missing field.
  Unheard: isUnheard(node),
});

function cachedFields(node: Node): object {
  const fields = FIELDS.get(node) ?? nodeFields(node);
  FIELDS.set(node, fields);
  return fields;
}

/** Node objects are immutable, so entries never go stale. */
const FIELDS = new WeakMap<Node, object>();
