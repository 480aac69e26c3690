import { useEffect, useState } from 'preact/hooks';
import { client } from './client.js';
import { homeRegion, region } from './region.js';

/** The name of the region that the pages are about. */
export const shownRegion = region === '' ? homeRegion : region;

/** The names of all regions. @param readKey - they are read again when it changes */
export function useRegions(readKey: string): readonly string[] {
  const [names, setNames] = useState<readonly string[]>([]);
  useEffect(() => {
    // The agent itself answers this even if the chosen region is gone.
    void client.get('/v1/regions', { region: homeRegion }).then(setNames, () => undefined);
  }, [readKey]);
  return [...new Set([...names, shownRegion])].toSorted();
}
