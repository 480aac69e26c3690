import { useEffect } from 'preact/hooks';
import { stalest } from '../data/live-query.js';
import { currentAt, watchOutage } from '../data/outage/watch-outage.js';
import { useStore } from '../data/store.js';
import { useOutage } from '../data/use-outage.js';
import { Callout } from './callout.js';
import { Moment } from './moment.js';
import { sentence } from './sentence.js';

/** Whether any data on the page is no longer current. */
export function useIsStale(): boolean {
  const [outage, value] = [useOutage(), useStore(stalest)];
  return outage?.isStale === true || value !== undefined;
}

/** Names an outage, with its cause and what to do. Without one, it tells why a part of the page is stale. */
export function OutageBanner() {
  useEffect(watchOutage, []);
  const [outage, value, at] = [useOutage(), useStore(stalest), useStore(currentAt)];
  if (outage !== undefined) {
    return (
      <aside class="outage" aria-label="Outage">
        <Callout tone="danger" title={outage.title} isAlert>
          <p>{outage.cause}</p>
          <p>
            {outage.remedy.split('`').map((part, index) => (index % 2 === 0 ? part : <code key={part}>{part}</code>))}
          </p>
          {outage.isStale && at !== undefined ? <Age of="The data below is stale." at={at} /> : null}
        </Callout>
      </aside>
    );
  }
  return value === undefined ? null : (
    <aside class="outage" aria-label="Stale data">
      <Callout tone="warning" title="Some data on this page is stale" isAlert>
        <Age of={sentence(value.problem ?? '')} at={value.readAt ?? 0} />
      </Callout>
    </aside>
  );
}

function Age({ of: text, at }: { readonly of: string; readonly at: number }) {
  return (
    <p class="outage-age">
      {text} {/* Screen readers would announce each second. */}
      <span aria-live="off">
        Last updated <Moment at={at} />.
      </span>
    </p>
  );
}
