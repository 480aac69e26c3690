// Observes whether a unit test opens a socket or starts a process.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

const CHANNELS = {
  child_process: 'started a process',
  'net.client.socket': 'opened a connection',
  'tracing:net.server.listen:asyncStart': 'listened on a socket',
  'udp.socket': 'opened a UDP socket',
};
/** Index of `cminflt` in `/proc/self/stat`, counted from the field after the command name. */
const CHILD_PAGE_FAULTS = 8;

/** Grows whenever a child process has been reaped. Nothing else reveals `spawnSync`, which publishes on no channel. */
function childPageFaults() {
  if (process.platform !== 'linux') return undefined;
  return readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ')[CHILD_PAGE_FAULTS];
}

/**
 * Starts to observe this process.
 * @returns a function that stops observing, and returns an `Error` for the first violation, if there was one
 */
export function guardUnitTest(path) {
  const renamed = (tier) => basename(path).replace(/\.\w+\.ts$/, `.${tier}$&`);
  const errorFor = (action) =>
    new Error(
      `A unit test ${action}. Rename the file to ${renamed('integration')}, or to ${renamed('system')} if it needs root.`,
    );
  const faults = childPageFaults();
  let violation;
  // Channels are synchronous, so the stack of the error shows the caller.
  const listener = (_, channel) => {
    violation ??= errorFor(CHANNELS[channel]);
  };
  for (const channel of Object.keys(CHANNELS)) subscribe(channel, listener);
  return () => {
    for (const channel of Object.keys(CHANNELS)) unsubscribe(channel, listener);
    return violation ?? (childPageFaults() === faults ? undefined : errorFor(CHANNELS.child_process));
  };
}
