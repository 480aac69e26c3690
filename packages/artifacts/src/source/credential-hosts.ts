import type { DownloadRequest } from '../download/download-request.js';

/** Where a download may use those credentials of the agent that name no host themselves. */
export class CredentialHosts {
  readonly isRestricted: boolean;
  /** Without default ports. `*` stands for one label, as in the configuration of git. */
  readonly origins: readonly string[];
  /** Matches the origins, both in JavaScript and in `grep -E`. */
  readonly pattern: string;
  readonly #isDiverted: boolean;

  constructor({
    credentialHosts = [],
    insecure,
    headers,
  }: Pick<DownloadRequest, 'credentialHosts' | 'insecure' | 'headers'>) {
    this.isRestricted = !credentialHosts.includes('*');
    // With these, a request for a listed host can arrive at another one.
    this.#isDiverted = insecure || Object.keys(headers).some((name) => /^(?:x-forwarded-)?host$/i.test(name));
    this.origins = credentialHosts
      .flatMap(originsOf)
      .filter((origin) => !this.#isDiverted || origin.startsWith('ssh:'));
    this.pattern = `^(${this.origins.join('|').replace(/[.[]/g, '\\$&').replaceAll('*', '[a-z0-9_-]+')})$`;
  }

  /** @param url - with the scheme `http` or `https` */
  has({ origin }: URL): boolean {
    return !this.isRestricted || new RegExp(this.pattern).test(origin);
  }

  /**
   * Whether `.netrc` applies to a URL. Its entries name neither scheme nor port, so a job could otherwise have the
   * credentials sent in plain text.
   */
  mayLogIn(url: URL): boolean {
    return this.has(url) || (url.protocol !== 'http:' && !this.#isDiverted);
  }
}

export const CREDENTIALS_HINT = "the node's credentials need client.artifact.credential_hosts to list";

/** A host without a scheme stands for the encrypted ones. */
const originsOf = (host: string): readonly string[] =>
  (host.includes('://') ? [host] : [`https://${host}`, `ssh://${host}`])
    .map((origin) => origin.toLowerCase())
    .map((origin) => (origin.startsWith('ssh:') ? origin.replace(/:22$/, '') : new URL(origin).origin));
