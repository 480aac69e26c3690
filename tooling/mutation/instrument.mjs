// Stryker's instrumenter puts all mutants of a file into one copy of it, each behind a switch.
import { Instrumenter } from '@stryker-mutator/instrumenter';

/** Changed strings are mostly messages, which would bury the other survivors. An emptied path could also delete the wrong files. */
const EXCLUDED_MUTATIONS = ['StringLiteral'];
const SILENT = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };

/**
 * @param {readonly { name: string, content: string, lines?: readonly [number, number][] }[]} sources - `lines` are ranges that
 * count from 1
 * @returns {Promise<{ instrumented: Record<string, string>, mutants: object[] }>}
 */
export async function instrument(sources) {
  const toRange = ([first, last]) => ({
    start: { line: first - 1, column: 0 },
    end: { line: last - 1, column: Number.MAX_SAFE_INTEGER },
  });
  const { files, mutants } = await new Instrumenter(SILENT).instrument(
    sources.map(({ name, content, lines }) => ({ name, content, mutate: lines?.map(toRange) ?? true })),
    { plugins: null, excludedMutations: EXCLUDED_MUTATIONS, ignorers: [] },
  );
  const describe = ({ id, fileName, location: { start, end }, replacement }) => {
    const lines = sources
      .find(({ name }) => name === fileName)
      .content.split('\n')
      .slice(start.line, end.line + 1);
    const original = [...lines.slice(0, -1), lines.at(-1).slice(0, end.column)].join('\n').slice(start.column);
    return { id, file: fileName, line: start.line + 1, original, replacement };
  };
  return {
    instrumented: Object.fromEntries(files.map(({ name, content }) => [name, markLoading(content)])),
    mutants: mutants.filter(({ status }) => status !== 'Ignored').map(describe),
  };
}

/** Stryker counts the mutants that run outside of any test as static. Here, those are the ones that run while their module loads. */
const markLoading = (content) =>
  `globalThis.__stryker__.currentTestId = undefined;\n${content.replace(/^#!.*/, '')}\nglobalThis.__stryker__.currentTestId = 'file';\n`;
