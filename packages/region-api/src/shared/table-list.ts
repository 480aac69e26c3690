import type { ApiRequest, Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http';
import { whenReady } from '@steppe/http/internal';
import type { StateReads } from '@steppe/region';
import type { Steps } from '@steppe/runtime/internal';
import type { StateSnapshot, Table, WatchTarget } from '@steppe/state';
import type { ListIdentity } from './encoded-lists.js';
import { EncodedLists } from './encoded-lists.js';
import { listReply } from './list-reply.js';
import type { Listing } from './listing.js';
import { blockingReadOptions } from './read-options.js';
import { newestIndex } from './scheduling-reads.js';

export interface TableListOptions {
  /** The tables whose changes a blocking query waits for. */
  readonly waitsFor: readonly Table[];
  /** Further tables that the list is read from. */
  readonly alsoReads?: readonly Table[];
  /** The operation that a caller must be allowed to perform in the namespace of a row. */
  readonly operation: string;
}

/** The inputs of a list, besides the parameters of its request. */
export interface ListView {
  readonly snapshot: StateSnapshot;
  /** Index of the newest change that a blocking query waits for. */
  readonly index: number;
  /** Whether the rows of a namespace were requested, and the caller may see them. */
  readonly isVisible: (namespace: string) => boolean;
}

/** Computed once for all lists that are read from the same snapshot. */
interface Source {
  readonly snapshot: StateSnapshot;
  readonly version: string;
  readonly index: number;
}

/** Serves lists of namespaced rows. Each is cached until one of its tables changes. */
export class TableList {
  readonly #options: TableListOptions;
  readonly #reads: StateReads;
  readonly #tables: readonly Table[];
  readonly #targets: readonly WatchTarget[];
  readonly #sources = new WeakMap<StateSnapshot, Source>();
  readonly #lists = new EncodedLists();

  constructor(options: TableListOptions, { reads }: { readonly reads: StateReads }) {
    this.#options = options;
    this.#reads = reads;
    this.#targets = options.waitsFor.map((table) => ({ table }));
    this.#tables = [...options.waitsFor, ...(options.alsoReads ?? [])];
  }

  /**
   * Returns synchronously if there is nothing to wait for.
   * @param parameters - of the route itself
   * @param list - reads the page that the request asks for
   */
  reply(
    request: ApiRequest,
    parameters: ListIdentity['query'],
    list: (view: ListView) => Steps<Listing>,
  ): Reply | Promise<Reply> {
    const { operation } = this.#options;
    const named = namespaceOf(request.query);
    const found = this.#reads.readSoon(this.#targets, blockingReadOptions(request), (snapshot) => {
      const source = this.#sourceIn(snapshot);
      return { index: source.index, value: source };
    });
    return whenReady(found, (read) => {
      const { snapshot, version, index } = read.value;
      const replyTo = (isVisible: ListView['isVisible'], callerAcl: object | undefined): Reply | Promise<Reply> =>
        listReply(this.#lists, request, { read, version, parameters: [named, callerAcl, ...parameters] }, () =>
          list({ snapshot, index, isVisible }),
        );
      if (named !== '*') return replyTo((namespace) => namespace === named, undefined);
      return whenReady(request.caller(), ({ acl }) =>
        replyTo((namespace) => acl.allowNamespaceOperation(namespace, operation), acl),
      );
    });
  }

  #sourceIn(snapshot: StateSnapshot): Source {
    const known = this.#sources.get(snapshot);
    if (known !== undefined) return known;
    const version = this.#tables.map((table) => snapshot.revision(table)).join();
    const source = { snapshot, version, index: newestIndex(snapshot, this.#options.waitsFor) };
    this.#sources.set(snapshot, source);
    return source;
  }
}
