import { useLocation } from 'wouter-preact';
import { changeRegion, homeRegion } from '../data/region.js';
import { shownRegion, useRegions } from '../data/use-regions.js';

function reloadIn(name: string): void {
  const url = new URL(location.href);
  if (name === homeRegion) url.searchParams.delete('region');
  else url.searchParams.set('region', name);
  location.assign(url);
}

/** The region that the pages are about, if there are several. @param staysOnPage - instead of going to the overview */
export function RegionChoice({ staysOnPage = false }: { readonly staysOnPage?: boolean }) {
  const [path] = useLocation();
  const names = useRegions(path);
  if (names.length < 2) return null;
  const choose = staysOnPage ? reloadIn : changeRegion;
  return (
    <label class="region">
      Region
      <select value={shownRegion} onChange={({ currentTarget }) => choose(currentTarget.value)}>
        {names.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}
