import type { Server } from 'node:tls';

export type Pem = string | Buffer;

interface TrustAnchors {
  readonly ca: string[];
  readonly allowPartialTrustChain: boolean;
}

/**
 * Options that make each of these certificates a trust anchor, as in Go, and no other. By default, OpenSSL accepts only
 * chains that end in a self-signed one. A server also needs {@link allowPartialChains}.
 */
export const trustAnchors = (bundles: Pem | readonly Pem[]): TrustAnchors => ({
  // A list of single blocks: Node.js stops reading a text at a corrupt block, and takes an empty one for its own CAs.
  ca: [bundles].flat().flatMap((bundle) =>
    String(bundle)
      .replace(/\r\n?/g, '\n')
      .split(/(?=-----BEGIN )/),
  ),
  allowPartialTrustChain: true,
});

interface ServerInternals {
  readonly _sharedCreds?: { readonly context?: { readonly setAllowPartialTrustChain?: () => void } };
}

/**
 * Applies `allowPartialTrustChain` to client certificates; call it again after `setSecureContext`. The servers of Node.js
 * drop that option, and offer no public access to their context. Should this field go, they would accept less, not more.
 */
export function allowPartialChains(server: Server): void {
  (server as ServerInternals)['_sharedCreds']?.context?.setAllowPartialTrustChain?.();
}
