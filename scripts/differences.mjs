// Generates docs/reference/differences.md from docs/reference/differences.json. With --check, only reports whether the page is up to date.
import { readFileSync, writeFileSync } from 'node:fs';

const docs = new URL('../docs/reference/', import.meta.url);
const differences = JSON.parse(readFileSync(new URL('differences.json', docs), 'utf8'));
const rows = differences.map(
  ({ endpoint, nomad, steppe, reason, test }) =>
    `| ${endpoint} | ${nomad} | ${steppe} | ${reason} | [${test.name}](../../${test.file}) |`,
);
const text = `# Deliberate differences from Nomad

Apart from these differences and the [missing features](missing.md), clients of Nomad should notice no difference. A test covers each row.

| Where | Nomad | Steppe | Why | Test |
|---|---|---|---|---|
${rows.join('\n')}
`;
const target = new URL('differences.md', docs);
if (!process.argv.includes('--check')) writeFileSync(target, text);
else if (readFileSync(target, 'utf8') !== text) {
  process.stderr.write(
    'docs/reference/differences.md does not match docs/reference/differences.json: run node scripts/differences.mjs\n',
  );
  process.exitCode = 1;
}
