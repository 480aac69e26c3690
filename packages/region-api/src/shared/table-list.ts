import type { ApiRequest, Reply } from '@steppe/http';
import { namespaceOf, whenReady, type Permission } from '@steppe/http/internal';
import type { StateReads } from '@steppe/region/internal';
import type { Steps } from '@steppe/runtime/internal';
import type { StateSnapshot, Table } from '@steppe/state';
import { EncodedLists, type ListIdentity } from './encoded-lists.js';
import { listReply } from './list-reply.js';
import type { Listing } from './listing.js';
import { readRows } from './scheduling-reads.js';
import type { Targets } from './watch-targets.js';

export interface TableListOptions {
  /** The tables that the list is read from. */
  readonly tables: readonly Table[];
  /** The rows that a blocking query waits for. */
  readonly waitsFor: (request: ApiRequest) => Targets;
  /** What a caller needs in the namespace of a row. */
  readonly permission: Permission<string>;
}

/** The inputs of a list, besides the parameters of its request. */
export interface ListView {
  readonly snapshot: StateSnapshot;
  /** Index of the newest change that a blocking query waits for. */
  readonly index: number;
  /** Whether the rows of a namespace were requested, and the caller may see them. */
  readonly isVisible: (namespace: string) => boolean;
}

/** Serves lists of namespaced rows. Each is cached until one of its tables changes. */
export class TableList {
  readonly #options: TableListOptions;
  readonly #reads: StateReads;
  readonly #versions = new WeakMap<StateSnapshot, string>();
  readonly #lists = new EncodedLists();

  constructor(options: TableListOptions, { reads }: { readonly reads: StateReads }) {
    this.#options = options;
    this.#reads = reads;
  }

  /**
   * Returns synchronously if there is nothing to wait for.
   * @param parameters - the route's own parameters
   * @param list - reads the page that the request asks for
   */
  reply(
    request: ApiRequest,
    parameters: ListIdentity['query'],
    list: (view: ListView) => Steps<Listing>,
  ): Reply | Promise<Reply> {
    const { permission, waitsFor } = this.#options;
    const named = namespaceOf(request.query);
    return whenReady(readRows(this.#reads, request, waitsFor(request)), (read) => {
      const { value: snapshot, index } = read;
      const version = this.#versionOf(snapshot);
      const replyTo = (isVisible: ListView['isVisible'], callerAcl: object | undefined): Reply | Promise<Reply> =>
        listReply(this.#lists, request, { read, version, parameters: [named, callerAcl, ...parameters] }, () =>
          list({ snapshot, index, isVisible }),
        );
      if (named !== '*') return replyTo((namespace) => namespace === named, undefined);
      return whenReady(request.caller(), ({ acl }) => replyTo(permission.predicate(request, acl), acl));
    });
  }

  #versionOf(snapshot: StateSnapshot): string {
    const known = this.#versions.get(snapshot);
    if (known !== undefined) return known;
    const version = this.#options.tables.map((table) => snapshot.revision(table)).join();
    this.#versions.set(snapshot, version);
    return version;
  }
}
