import { escapeHtml } from '@steppe/values/internal';
import { scaledTo } from '../compare/profile-difference.js';
import type { StackProfile } from '../stack/stack-profile.js';
import { FLAME_GRAPH_SCRIPT, FLAME_GRAPH_STYLE } from './flame-graph-assets.js';
import { flameTree } from './flame-tree.js';
import { shownTypeOf } from './shown-stack.js';

/**
 * A self-contained page with the flame graph of a profile, with search and zoom. The URL contains the search text and the
 * zoom, so that a view can be shared.
 * @param base - a profile to compare with, scaled to the same duration: boxes that grew are red, those that shrank are blue
 */
export function flameGraphPage(profile: StackProfile, name: string, base?: StackProfile): string {
  const { type, unit } = profile.sampleTypes[shownTypeOf(profile)] ?? { type: '', unit: 'count' };
  const { frames, root, hidden } = flameTree(profile, base && scaledTo(base, profile));
  const data = {
    unit,
    compared: base !== undefined,
    frames: frames.map(({ functionName, file, line }) => [functionName, file, line]),
    root,
  };
  const seconds = profile.durationMs === 0 ? '' : ` over ${(profile.durationMs / 1_000).toFixed(1)} s`;
  const notes = [...profile.comments, ...(hidden === 0 ? [] : [`${hidden} stacks are too small to show`])];
  const title = `${name}: ${type}${seconds}, ${new Date(profile.timeMs).toISOString()}`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
<title>${escapeHtml(title)}</title>
<style>${FLAME_GRAPH_STYLE}</style>
<header>
<h1>${escapeHtml(title)}</h1>
<input id="search" type="search" placeholder="Search functions and files ( / )" aria-label="Search">
<button id="reset" type="button">Reset zoom</button>
<output id="matched"></output>
</header>
<div id="graph" role="tree"></div>
<output id="details"></output>
<footer>${notes.map((note) => `<p>${escapeHtml(note)}</p>`).join('')}</footer>
<script type="application/json" id="profile">${escapeScript(JSON.stringify(data))}</script>
<script>${FLAME_GRAPH_SCRIPT}</script>
</html>
`;
}

/** Names come from any code in the process, so they must not be able to close the script element. */
const escapeScript = (json: string): string => json.replaceAll('<', String.raw`\u003c`);
