import { useEffect, useRef } from 'preact/hooks';
import { useOutage } from '../data/use-outage.js';
import { Callout } from './callout.js';

/** Fallback for a page whose chunk failed to load. Browsers repeat a failed import only after a reload. */
export function UnloadedPage() {
  const hasOutage = useOutage() !== undefined;
  const hadOutage = useRef(false);
  useEffect(() => {
    if (hadOutage.current && !hasOutage) location.reload();
    hadOutage.current = hasOutage;
  }, [hasOutage]);
  return (
    <Callout tone="danger" isAlert title="This page could not be loaded">
      <p>The agent could not be reached, or it was upgraded since the console was opened.</p>
      <div class="actions">
        <button onClick={() => location.reload()}>Try again</button>
      </div>
    </Callout>
  );
}
