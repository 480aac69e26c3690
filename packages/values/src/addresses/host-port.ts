/** Puts an IPv6 address in brackets, as in a URL. */
export const bracketHost = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);

/** Formats `host:port`, or `[host]:port` for an IPv6 address. */
export const joinHostPort = (host: string, port: number | string): string => `${bracketHost(host)}:${port}`;

/** A host as sockets take it: `[::1]` becomes `::1`. */
export const unbracketHost = (host: string): string =>
  host.startsWith('[') && host.endsWith(']') ? host.slice(1, -1) : host;
