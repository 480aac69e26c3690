import type { ApiClient, Page, RequestOptions } from '@steppe/api';
import type { Command } from './command.js';

interface ListQuery {
  readonly namespace?: string;
  readonly per_page?: number;
  readonly prefix: string;
}

type List<T> = (client: ApiClient, query: ListQuery, options: RequestOptions) => Promise<Page<T>>;

/** A kind of object that agents can list, for shell completion and `steppe status`. */
export interface ObjectKind {
  /** Placeholders of arguments and flag values that start with this name refer to the kind. */
  readonly name: string;
  readonly isUuid: boolean;
  /** Whether `steppe status` skips the kind if the token cannot list it. */
  readonly isSecondary?: boolean;
  /** Lists IDs or names. May ignore the prefix. */
  readonly list: List<readonly string[]>;
  /** For a kind with UUIDs whose objects can also be given by name. */
  readonly byName?: {
    /** Lists the names that start with the prefix. */
    readonly list: List<readonly string[]>;
    /** IDs of the objects that a name stands for. */
    readonly ids: (client: ApiClient, name: string) => Promise<readonly string[]>;
  };
  /** Loads the command that shows one object, if `steppe status` supports the kind. */
  readonly loadStatus?: () => Promise<Command>;
}

interface Definition<T> extends Omit<ObjectKind, 'list'> {
  readonly list: List<T>;
  /** Extracts the IDs or names from the response. */
  readonly names: (response: T) => readonly string[];
}

export const objectKind = <T>({ list, names, ...kind }: Definition<T>): ObjectKind => ({
  ...kind,
  list: async (...args) => {
    const page = await list(...args);
    return { ...page, value: names(page.value) };
  },
});
