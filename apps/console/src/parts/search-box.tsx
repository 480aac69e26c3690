import { Search } from 'lucide-preact';
import { openOverlay, PALETTE_KEYS } from './palette/open.js';

/** The button that opens the command palette. */
export function SearchBox() {
  return (
    <button class="search-button" aria-haspopup="dialog" onClick={() => openOverlay('palette')}>
      <Search />
      <span>Search</span>
      <kbd>{PALETTE_KEYS.join(' ')}</kbd>
    </button>
  );
}
