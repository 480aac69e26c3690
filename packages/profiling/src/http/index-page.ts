import { escapeHtml } from '@steppe/values/internal';
import type { ProfileResult } from '../profiler/profiler.js';

/** @param base - relative URL of the handler, with a final slash */
export function indexPage(names: readonly string[], base: string): ProfileResult {
  const link = (target: string, title: string): string => `<a href="${escapeHtml(base + target)}">${title}</a>`;
  const row = (name: string, title: string): string => {
    const formats = ['html', 'pprof', 'speedscope', 'collapsed'].map((format) =>
      link(`${encodeURIComponent(name)}?format=${format}`, format === 'html' ? 'flame graph' : format),
    );
    return `<li>${escapeHtml(title)}: ${formats.join(', ')}`;
  };
  const page = `<!doctype html>
<title>Profiles</title>
<h1>Profiles</h1>
<ul>
${[row('profile', 'CPU'), ...names.map((name) => row(name, name))].join('\n')}
<li>${link('trace', 'trace')}
</ul>
<p>The parameter <code>seconds</code> sets the length of a CPU profile or a trace.</p>
`;
  return { bytes: Buffer.from(page), contentKind: 'html' };
}
