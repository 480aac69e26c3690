const SLOWEST_FILES = 20;

/**
 * Formats the entries of reports: the slowest files, the reasons for skipped tests, the failures and the totals. Failures come
 * late, where a truncated log still has them.
 * @returns `{ text, ok }`
 */
export function summarize(entries) {
  const sum = (count) => entries.reduce((total, entry) => total + count(entry), 0);
  const failed = sum((entry) => entry.failed);
  const skipped = sum((entry) => entry.skipReasons.length);
  const sections = [
    table('Slowest files:', slowest(entries)),
    table('Skipped:', skipCounts(entries)),
    ...entries.filter((entry) => entry.failed > 0).map(({ name, message }) => `failed: ${name}\n${message}`.trim()),
    `${sum((entry) => entry.passed)} passed, ${failed} failed, ${skipped} skipped`,
  ];
  return { text: `\n${sections.filter(Boolean).join('\n\n')}\n`, ok: failed === 0 };
}

function slowest(entries) {
  return entries
    .filter(({ seconds }) => seconds !== undefined)
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES)
    .map(({ name, seconds }) => [`${seconds.toFixed(1)} s`, name]);
}

function skipCounts(entries) {
  const counts = new Map();
  for (const reason of entries.flatMap((entry) => entry.skipReasons)) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  return [...counts].toSorted((a, b) => b[1] - a[1]).map(([reason, count]) => [String(count), reason]);
}

function table(heading, rows) {
  if (rows.length === 0) return '';
  return [heading, ...rows.map(([figure, label]) => `${figure.padStart(9)}  ${label}`)].join('\n');
}
