// Generates docs/reference/differences.md from docs/reference/differences.json. With --check, only reports whether the page is up to date.
import { readFileSync, writeFileSync } from 'node:fs';

const docs = new URL('../docs/reference/', import.meta.url);
const topics = Object.entries(JSON.parse(readFileSync(new URL('differences.json', docs), 'utf8')));

const anchor = (topic) => topic.toLowerCase().replaceAll(',', '').replaceAll(' ', '-');
// The subject is the link text, because the names of parameterized tests contain placeholders.
const row = ({ subject, nomad, steppe, reason, test }) =>
  `| [${subject}](../../${test.file}) | ${nomad} | ${steppe} *${reason}* |`;
const section = ([topic, differences]) => `## ${topic}

| Subject | Nomad | Steppe, *and why* |
|---|---|---|
${differences.map(row).join('\n')}
`;
const text = `<!-- Generated from differences.json by scripts/differences.mjs. -->

# Differences from Nomad

Steppe deliberately differs from Nomad in these cases. Apart from them and the [missing features](missing.md), Nomad's API clients
should notice no difference. Each subject links to the file of its test, which [differences.json](differences.json) names.

${topics.map(([topic]) => `[${topic}](#${anchor(topic)})`).join(' ·\n')}

${topics.map(section).join('\n')}`;
const target = new URL('differences.md', docs);
if (!process.argv.includes('--check')) writeFileSync(target, text);
else if (readFileSync(target, 'utf8') !== text) {
  process.stderr.write(
    'docs/reference/differences.md does not match docs/reference/differences.json: run node scripts/differences.mjs\n',
  );
  process.exitCode = 1;
}
