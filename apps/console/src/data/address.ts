/** Formats `host:port`, with brackets around an IPv6 address. */
export const addressOf = (ip: string, port: number | string): string => `${ip.includes(':') ? `[${ip}]` : ip}:${port}`;
