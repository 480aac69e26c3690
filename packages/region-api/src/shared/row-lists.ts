import type { ApiRequest, Reply } from '@steppe/http';
import type { StateRead } from '@steppe/region';
import type { Steps } from '@steppe/runtime/internal';
import type { StateSnapshot } from '@steppe/state';
import { REGION_IDENTITY } from '@steppe/state/internal';
import { EncodedLists, type ListIdentity } from './encoded-lists.js';
import { listReply } from './list-reply.js';
import type { Listing } from './listing.js';

/** Serves the lists that belong to one object. Queries that wake together share an encoding, whatever else changes. */
export class RowLists {
  readonly #lists = new EncodedLists();

  /** @param source - `read`: the result of `readRows`; `parameters`: everything else that the list depends on */
  reply(
    request: ApiRequest,
    { read, parameters }: { readonly read: StateRead<StateSnapshot>; readonly parameters: ListIdentity['query'] },
    list: () => Steps<Listing>,
  ): Reply | Promise<Reply> {
    // Indexes can repeat after a restore, which also renews the revision of the region's identity.
    const version = `${read.value.revision(REGION_IDENTITY)} ${read.index}`;
    return listReply(this.#lists, request, { read, version, parameters }, list);
  }
}
