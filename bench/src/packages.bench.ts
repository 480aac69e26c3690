// Installs each library from its tarballs, and measures it beside the baseline's tarballs and a rival from the registry.
import { createTempDirectory, removeDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { prepareBaseline } from './baseline-build.js';
import { Installation } from './libraries/installation.js';
import { WORKLOADS, type Workload } from './libraries/workloads.js';
import { median, table } from './statistics.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const IMPORT_ROUNDS = 9;
const OPERATION_ROUNDS = 3;

const METHOD = `Each library is installed alone with npm. Times are CPU times of all threads, in new processes that take turns: the median of
${IMPORT_ROUNDS} for imports, and of ${OPERATION_ROUNDS} after a warm-up for operations.

The rivals do not do the same work. hcl2json only parses, while \`domain\` also evaluates the file and checks its keys. pino keeps no history; both write
to a stream that discards. CASL compiles a rule when a check first reaches it. swim probes once a second, as \`gossip\` does, and runs with JSON and
without its two native addons. Both profilers sample 100 times a second.`;

export function run(): string {
  const directory = createTempDirectory();
  try {
    const { checkout, commit } = prepareBaseline();
    const builds = [ROOT, checkout].map((each, index) => pack(each, join(directory, `${index}`)));
    const rows = WORKLOADS.flatMap((workload) => measure(workload, builds, directory));
    const head = ['package and rival', 'measure', 'Steppe', `\`${commit}\``, `share of \`${commit}\``, 'rival'];
    return `${table(head, rows)}\n\n${METHOD}`;
  } finally {
    removeDirectory(directory);
  }
}

type Install = (name: string) => Installation;

function pack(checkout: string, directory: string): Install {
  execFileSync(process.execPath, ['scripts/packaging/main.mjs', 'pack', directory, '--merged'], { cwd: checkout });
  return (name) => {
    const needed = new Set(withDependencies(checkout, name));
    const tarballs = readdirSync(directory)
      .filter((file) => needed.has(/^steppe-(.*?)-\d.*\.tgz$/.exec(file)?.[1] ?? ''))
      .map((file) => `../${file}`);
    return new Installation(join(directory, name), tarballs);
  };
}

/** A package and the packages of Steppe that it needs. */
function withDependencies(checkout: string, name: string): readonly string[] {
  const manifest = readFileSync(join(checkout, 'packages', name, 'package.json'), 'utf8');
  const { dependencies = {} } = JSON.parse(manifest) as { readonly dependencies?: object };
  const ours = Object.keys(dependencies).flatMap((each) => /^@steppe\/(.*)/.exec(each)?.[1] ?? []);
  return [name, ...ours.flatMap((each) => withDependencies(checkout, each))];
}

function installRival({ name, version }: Workload['rival'], directory: string): Installation {
  const installation = new Installation(join(directory, name), [`${name}@${version}`]);
  // These need a compiler, and an idle member with JSON calls neither.
  for (const addon of name === 'swim' ? ['farmhash', 'msgpack'] : []) {
    writeFileSync(join(installation.directory, 'node_modules', `${addon}.js`), '');
  }
  return installation;
}

function measure({ entry, rival, operations }: Workload, builds: readonly Install[], directory: string): string[][] {
  const [name = entry] = entry.split('/');
  const contenders = [
    ...builds.map((install) => ({ project: install(name), specifier: `@steppe/${entry}`, side: 'ours' as const })),
    { project: installRival(rival, directory), specifier: rival.name, side: 'theirs' as const },
  ];
  type Sample = (contender: (typeof contenders)[number]) => number;
  const row = (title: string, unit: string, rounds: number, sample: Sample): string[] => {
    const samples = Array.from({ length: rounds }, () => contenders.map(sample));
    const [ours = 0, old = 0, theirs = 0] = contenders.map((_, at) => median(samples.map((each) => each[at] ?? 0)));
    const cell = (value: number): string => `${value.toLocaleString('en-US', { maximumSignificantDigits: 3 })} ${unit}`;
    return [
      `\`${entry}\`, ${rival.name} ${rival.version}`,
      title,
      cell(ours),
      cell(old),
      (ours / old).toFixed(2),
      cell(theirs),
    ];
  };
  return [
    row('installed', 'MB', 1, ({ project }) => project.bytes / 1e6),
    row('`import`', 'ms', IMPORT_ROUNDS, ({ project, specifier }) => project.measureImportMs(specifier, 'mjs')),
    row('`require`', 'ms', IMPORT_ROUNDS, ({ project, specifier }) => project.measureImportMs(specifier, 'cjs')),
    ...operations.flatMap((operation) =>
      [operation.size, 10 * operation.size].map((size) =>
        row(
          operation.title.replace(/\bN\b/, size.toLocaleString('en-US')),
          'µs',
          OPERATION_ROUNDS,
          ({ project, specifier, side }) => project.measureOperationUs(specifier, operation[side], size),
        ),
      ),
    ),
  ];
}
