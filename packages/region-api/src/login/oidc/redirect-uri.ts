const LOOPBACK_PORT = /^(https?:\/\/(?:localhost|127\.0\.0\.1|\[::1\])):\d{1,5}(?=[/?]|$)/;

const withoutLoopbackPort = (uri: string): string => uri.replace(LOOPBACK_PORT, '$1');

/** Compares exactly, except for the ports of loopback addresses, which programs choose when they run (RFC 8252). */
export const isAllowedRedirect = (uri: string, allowed: readonly string[]): boolean =>
  URL.canParse(uri) && allowed.some((each) => withoutLoopbackPort(each) === withoutLoopbackPort(uri));
