import { ApiClient } from '@steppe/api';
import { apiAddress, lastFailure, staleReads } from '../client.js';
import { deadlineSignal } from '../deadline.js';
import { pause } from '../pause.js';
import { homeRegion, region } from '../region.js';
import { onSession, token } from '../session.js';
import { Store } from '../store.js';
import { runWhileVisible } from '../while-visible.js';
import { diagnose, type Evidence, type Outage } from './diagnose.js';
import { LEADER_ERRORS, Probe } from './probe.js';

/** Pauses between probes, milliseconds. A failed request ends them early, but not before the shortest is over. */
const CALM_MS = 4_000;
const ALERT_MS = 1_500;
const SHORTEST_MS = 500;

const place = { host: location.host, region: region === '' ? homeRegion : region };

export const currentOutage = new Store<Outage | undefined>(undefined);
/** When the console's data was last known to be current, Unix milliseconds; `undefined` if it never had any. */
export const currentAt = new Store<number | undefined>(undefined);

const createProbe = (): Probe =>
  new Probe({
    anonymous: new ApiClient({ address: apiAddress, region, retries: 0 }),
    signedIn: new ApiClient({ address: apiAddress, region, retries: 0, token }),
    region: place.region,
    homeRegion,
    timeout: deadlineSignal,
    onLeaderInDoubt: () => staleReads.setEnabled(true),
  });

function publish(evidence: Evidence): void {
  const outage = diagnose(evidence, place);
  if (evidence.state === 'leader') staleReads.setEnabled(outage?.isStale === true);
  currentAt.set(outage?.isStale === true ? (staleReads.copiedAt ?? currentAt.value) : Date.now());
  if (JSON.stringify(outage) !== JSON.stringify(currentOutage.value)) currentOutage.set(outage);
}

/** Keeps {@link currentOutage} up to date while the page is visible. @returns a function that stops it */
export function watchOutage(): () => void {
  const end = new AbortController();
  const waker = new EventTarget();
  const wake = (): void => void waker.dispatchEvent(new Event('wake'));
  let probe = createProbe();
  let doubtsLeader = false;
  const subscriptions = [
    onSession(() => {
      probe = createProbe();
      wake();
    }),
    lastFailure.onChange(() => {
      doubtsLeader ||= LEADER_ERRORS.has(lastFailure.value.code);
      wake();
    }),
  ];
  const watch = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      const [isDoubted, failure] = [doubtsLeader, lastFailure.value];
      const evidence = await probe.run(isDoubted);
      if (signal.aborted) return;
      if (isDoubted && evidence?.state === 'leader') doubtsLeader = !evidence.isReachable;
      if (evidence !== undefined) publish(evidence);
      await pause(SHORTEST_MS, signal);
      if (currentOutage.value !== undefined) await pause(ALERT_MS, signal);
      else if (lastFailure.value === failure) await pause(CALM_MS, signal, waker);
    }
  };
  runWhileVisible((signal) => void watch(signal), end.signal);
  return () => {
    end.abort();
    for (const unsubscribe of subscriptions) unsubscribe();
  };
}
