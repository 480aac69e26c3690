// Runs inside of tasks.
import { connect, type AddressInfo } from 'node:net';
import { exitAfterOutput, listeningAddresses } from './default-export.js';

const CHECK_MS = 500;
/** The system has probably chosen a port from here on, and will choose another next time. */
const FIRST_EPHEMERAL_PORT = 32_768;
/** A program may open its servers one after the other. */
const PATIENT_CHECKS = 3;
/** What a process has that only waits for connections. */
const WAITING = /^(?:TCPServerWrap|PipeWrap|TTYWrap|SignalWrap)$/;

const textOf = ({ address, port }: AddressInfo): string =>
  address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;

/**
 * Finds a program that listens, but not where its clients will connect. It ends one that cannot get it right any more, and
 * only notes one that is still busy, because that may open its port later.
 * @param expected - a host and a port
 */
export function checkListening(expected: string, note: (text: string) => void): void {
  const at = expected.lastIndexOf(':');
  const [host, port] = [expected.slice(0, at).replace(/^\[(.+)\]$/, '$1'), Number(expected.slice(at + 1))];
  if (!(port > 0 && port < 65_536)) return;
  let refused = { servers: '', times: 0 };
  const onRefusal = (probed: readonly AddressInfo[]): void => {
    const addresses = listeningAddresses();
    const servers = addresses.map(textOf).join(', ');
    // A refusal says nothing about a server that was opened after the probe.
    if (servers !== probed.map(textOf).join(', ')) return;
    refused = { servers, times: servers === refused.servers ? refused.times + 1 : 1 };
    const own = addresses.find((each) => each.port === port);
    if (refused.times < PATIENT_CHECKS) return;
    const fixed = addresses.find((each) => each.port < FIRST_EPHEMERAL_PORT);
    const text =
      own === undefined
        ? `The app listens on ${servers}, and not on port ${port}. Make it listen on process.env.PORT${fixed === undefined ? '' : `, or deploy it with -port=${fixed.port}`}`
        : `The app listens on ${textOf(own)}, which other machines cannot reach. Make it listen on all addresses; many frameworks do with HOST=0.0.0.0`;
    if (own !== undefined || process.getActiveResourcesInfo().every((kind) => WAITING.test(kind))) {
      clearInterval(timer);
      process.stderr.write(`${text}.\n`);
      exitAfterOutput(1);
    } else if (refused.times === PATIENT_CHECKS) note(text);
  };
  const timer = setInterval(() => {
    const addresses = listeningAddresses();
    if (addresses.some((each) => each.port === port && [host, '0.0.0.0', '::'].includes(each.address)))
      return clearInterval(timer);
    if (addresses.length === 0) return undefined;
    // A child process may have the port.
    const probe = connect({ host, port }, () => {
      clearInterval(timer);
      probe.destroy();
    });
    probe.unref().on('error', () => probe.once('close', () => onRefusal(addresses)));
    return undefined;
  }, CHECK_MS).unref();
}
