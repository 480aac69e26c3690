/** The two ends of a connection. Node.js reports neither for a Unix socket, and no peer after a reset. */
interface Ends {
  readonly remoteAddress?: string | undefined;
  readonly localAddress?: string | undefined;
}

/** Whether a TCP peer runs on this machine: it came over loopback, or from the address that it connected to. */
export function isLocalPeer({ remoteAddress, localAddress }: Ends): boolean {
  if (remoteAddress === undefined) return false;
  return (
    remoteAddress === localAddress || remoteAddress === '::1' || /^(::ffff:)?127\.\d+\.\d+\.\d+$/.test(remoteAddress)
  );
}
