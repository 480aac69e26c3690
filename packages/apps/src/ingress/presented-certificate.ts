// Asks the running ingress about the certificate of a domain, from the outside as a visitor would.
import { SystemClock } from '@steppe/runtime';
import { clientTls, httpRequest } from '@steppe/runtime/http/internal';
import { abortable, sharedLookup, withDeadline } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { ORDER_STATE_PATH, ORDER_WAITS, validityOf, type Validity } from '#ingress-job';

const TIMEOUT_MS = 2_000;
/** A renewal is overdue when less than both of these is left. It normally begins with a third of the lifetime left. */
const OVERDUE = { fraction: 1 / 4, ms: 25 * 86_400_000 };

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/**
 * The validity of the certificate that the ingress presents for a domain; `null` if it has none. The ingress's address
 * may be private, so the domain itself is tried next.
 */
export const askCertificate = (address: string, domain: string, signal?: AbortSignal): Promise<Validity | null> =>
  askHost(address, domain, signal).catch(() => askHost(domain, domain, signal));

function askHost(host: string, domain: string, outer: AbortSignal | undefined): Promise<Validity | null> {
  const reason = (): Error => new Error(`port 443 of ${host} does not answer`);
  return withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS, signals: [outer], reason }, async (signal) => {
    // The certificate is not verified, because it does not matter here whether this machine trusts its CA.
    const socket = connect({
      host,
      port: 443,
      lookup: sharedLookup,
      ...clientTls({ verify: false, serverName: domain }),
    });
    try {
      await abortable(once(socket, 'secureConnect'), signal);
      const certificate = socket.getPeerX509Certificate();
      return certificate?.checkHost(domain) === undefined ? null : validityOf(certificate);
    } finally {
      socket.destroy();
    }
  });
}

export const ORDER_IS_WAITING = 'its order waits, because its namespace has had its part of the orders of this hour';

/** Whether the ingress says that a quota holds back the order for a domain. */
export function isOrderWaiting(address: string, domain: string, signal?: AbortSignal): Promise<boolean> {
  const ask = async (host: string): Promise<boolean> => {
    const { body } = await httpRequest(
      { host, port: 80, path: ORDER_STATE_PATH, headers: { host: domain } },
      { clock: new SystemClock(), timeoutMs: TIMEOUT_MS, signals: [signal], maxBytes: 1_024 },
    );
    return String(body) === ORDER_WAITS;
  };
  return ask(address)
    .catch(() => ask(domain))
    .catch(() => false);
}

/** What is wrong with a certificate, as the end of a sentence that begins with its domain. */
export function certificateProblem(validity: Validity | null, nowMs: number): string | undefined {
  if (validity === null) return 'has no certificate';
  const { fromMs, untilMs } = validity;
  if (untilMs <= nowMs) return `has a certificate that expired on ${dayOf(untilMs)}`;
  const isOverdue = untilMs - nowMs < Math.min(OVERDUE.ms, OVERDUE.fraction * (untilMs - fromMs));
  return isOverdue ? `has a certificate that expires on ${dayOf(untilMs)}, and whose renewal is overdue` : undefined;
}
