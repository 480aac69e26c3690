import type { AclCheck, PlainCheckName } from '@steppe/acl';
import { token } from '@steppe/runtime/di';

interface Entry {
  /** Unique; lower-case letters, digits and dashes. A page is at `/ui/extensions/<name>`. */
  readonly name: string;
  /** The text in the navigation, and the heading of a page. */
  readonly title: string;
  /** The heading in the navigation: a built-in one such as `Work`, or a new one. Default: `Extensions`. */
  readonly group?: string;
  /** Lower values come first, after the group's built-in entries. Default: 0. */
  readonly order?: number;
  /** The ACL check that users must pass to see the entry. Default: any valid token, so anonymous users do not see it. */
  readonly requires?: PlainCheckName | AclCheck;
}

/** An entry that opens another site. */
export interface ConsoleLink extends Entry {
  /** An `http` or `https` URL, which opens in a new tab. */
  readonly url: string;
  readonly page?: never;
}

/** An entry that is shown inside the console. */
export interface ConsolePage extends Entry {
  /**
   * An ES module for browsers, whose default export is called with a `ConsolePageContext`. A file is an absolute path or a
   * `file:` URL, and is read when the agent starts.
   */
  readonly page: { readonly file: string | URL } | { readonly source: string };
  readonly url?: never;
}

/**
 * Contribution point: a link or a page in the navigation of the web console. Agents without a console ignore it. A class
 * implements {@link ConsoleLink} or {@link ConsolePage}.
 */
export type ConsoleEntry = ConsoleLink | ConsolePage;
export const ConsoleEntry = token<ConsoleEntry>('@steppe/extension/ConsoleEntry');
