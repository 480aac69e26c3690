// The graph of which code can run which. An import leads to the module that defines the imported name, not to everything that a
// barrel file re-exports. A node is either a file, which stands for its own code, or an export, written as `FILE#NAME`.
import { existsSync, readFileSync } from 'node:fs';
import { join, posix, relative, sep } from 'node:path';
import { parseSync } from 'oxc-parser';
import { workspaceDirectories } from './jest/tiers.mjs';
import { listSourceFiles } from './source-files.mjs';

const EVERY_NAME = '*';
const LAZY_IMPORT = /(?<!typeof )\b(?:import|require)\(\s*'([^']+)'/g;
const QUOTED_PATH = /'([\w./-]+\.[cm]?[jt]s)'/g;
const PROGRAM_NAME = /\bprogramFile\b/;

/** @typedef {{ specifier: string, name: string }} Import */

/**
 * Reads what a module imports and re-exports. Types are left out, because they cannot change the result of a test.
 * @returns {{ imports: Import[], reExports: Map<string, Import>, stars: string[] }}
 */
function parseModule(file, text) {
  const { staticImports, staticExports } = parseSync(file, text).module;
  const nameOf = ({ kind, name }) => (kind === 'Name' ? name : kind === 'Default' ? 'default' : EVERY_NAME);
  const imports = staticImports.flatMap(({ moduleRequest: { value: specifier }, entries }) => {
    const used = entries.map(({ importName, isType }) => ({ specifier, name: nameOf(importName), isType }));
    // The type of a whole module describes one that is loaded in another way, as with `importWithMocks`.
    return used.length === 0
      ? [{ specifier, name: EVERY_NAME }]
      : used.filter(({ name, isType }) => !isType || name === EVERY_NAME);
  });
  for (const [, specifier] of text.matchAll(LAZY_IMPORT)) imports.push({ specifier, name: EVERY_NAME });
  const reExports = new Map();
  const stars = [];
  for (const { moduleRequest, importName, exportName, isType } of staticExports.flatMap(({ entries }) => entries)) {
    if (moduleRequest === null || isType) continue;
    if (nameOf(exportName) === EVERY_NAME) stars.push(moduleRequest.value);
    else reExports.set(nameOf(exportName), { specifier: moduleRequest.value, name: nameOf(importName) });
  }
  return { imports, reExports, stars };
}

export class ImportGraph {
  /** @type {Map<string, ReturnType<typeof parseModule> & { text: string }>} by the path relative to the root */
  #modules = new Map();
  #packages;
  /** The source file of each entry, by a specifier such as `@steppe/acl/di`. */
  #entries = new Map();
  /** @type {Map<string, Set<string>>} the nodes that import or re-export each node */
  #importers = new Map();
  /** @type {Map<string, Set<string>>} the files that name each file as a program or by its path */
  #launchers = new Map();

  /** @param {string} root */
  constructor(root) {
    this.#packages = workspaceDirectories(root).map((directory) => ({
      directory,
      ...JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8')),
    }));
    for (const { directory, name, exports = {} } of this.#packages) {
      for (const [entry, { '@steppe/source': source }] of Object.entries(exports))
        if (source !== undefined) this.#entries.set(name + entry.slice(1), posix.join(directory, source));
    }
    const directories = [...this.#packages.map(({ directory }) => directory), 'scripts', 'tooling'];
    for (const path of directories
      .map((directory) => join(root, directory))
      .filter(existsSync)
      .flatMap(listSourceFiles)) {
      const text = readFileSync(path, 'utf8');
      this.#modules.set(relative(root, path).replaceAll(sep, '/'), { ...parseModule(path, text), text });
    }
    for (const [file, { imports }] of this.#modules) {
      for (const imported of imports) this.#link(file, file, imported);
      for (const program of this.#findPrograms(file)) addEdge(this.#launchers, program, file);
    }
  }

  get files() {
    return [...this.#modules.keys()];
  }

  /** @returns {string[]} the modules whose text contains a string */
  findMentions(text) {
    return this.files.filter((file) => this.#modules.get(file).text.includes(text));
  }

  /**
   * Lists the nodes that an edit of a module has changed: its own code, and the re-exports that now lead elsewhere.
   * @param {string} file
   * @param {string} oldText
   */
  listChangedNodes(file, oldText) {
    const before = parseModule(file, oldText);
    const now = this.#modules.get(file) ?? parseModule(file, '');
    const exports = [...this.#importers.keys()].filter((node) => node.startsWith(`${file}#`));
    const describe = ({ reExports, stars }, name) =>
      JSON.stringify(name === EVERY_NAME ? [[...reExports], stars] : (reExports.get(name) ?? stars));
    const hasMoved = (name) => describe(before, name) !== describe(now, name);
    return [file, ...exports.filter((node) => hasMoved(node.slice(file.length + 1)))];
  }

  /**
   * Finds the files whose code depends on some nodes.
   * @param {readonly string[]} nodes
   * @param {{ throughPrograms: boolean }} options - whether starting a program counts as depending on its code
   * @returns {Map<string, number>} the number of imports between each file and the nearest of the nodes
   */
  findDependents(nodes, { throughPrograms }) {
    const distances = new Map(nodes.map((node) => [node, 0]));
    const visit = (node, distance) => {
      const launchers = throughPrograms ? (this.#launchers.get(node) ?? []) : [];
      for (const user of [...(this.#importers.get(node) ?? []), ...launchers]) {
        if (distances.has(user)) continue;
        const isExport = user.includes('#');
        distances.set(user, isExport ? distance : distance + 1);
        // Passing a re-export adds no distance, so its importers belong to the current round of the search.
        if (isExport) visit(user, distance);
      }
    };
    for (const [node, distance] of distances) visit(node, distance);
    return new Map([...distances].filter(([node]) => this.#modules.has(node)));
  }

  /** Records that a node of a file uses an import, and follows that name through re-exports. */
  #link(user, file, { specifier, name }) {
    const target = this.#resolve(file, specifier);
    if (target === undefined) return;
    const node = `${target}#${name}`;
    const isKnown = this.#importers.has(node);
    addEdge(this.#importers, node, user);
    if (isKnown) return;
    const { reExports = new Map(), stars = [] } = this.#modules.get(target) ?? {};
    if (reExports.has(name)) return this.#link(node, target, reExports.get(name));
    addEdge(this.#importers, target, node);
    for (const star of stars) this.#link(node, target, { specifier: star, name });
    if (name === EVERY_NAME) for (const reExport of reExports.values()) this.#link(node, target, reExport);
  }

  /** @returns {string | undefined} the file of an import, even if it was deleted, unless it belongs to a library */
  #resolve(file, specifier) {
    if (specifier.startsWith('.')) return this.#sourceOf(posix.join(file, '..', specifier));
    return this.#entries.get(this.#packageOf(file)?.imports?.[specifier] ?? specifier);
  }

  #packageOf(file) {
    return this.#packages.find(({ directory }) => file.startsWith(`${directory}/`));
  }

  #sourceOf(path) {
    const source = path.replace('/dist/', '/src/');
    const compiled = source.replace(/\.(c?)js$/, '.$1ts');
    return [source, `${compiled}x`].find((candidate) => this.#modules.has(candidate)) ?? compiled;
  }

  /** Finds the modules that a file may start or load without importing them. */
  #findPrograms(file) {
    const { text } = this.#modules.get(file);
    const named = Array.from(text.matchAll(QUOTED_PATH), ([, path]) => path)
      .filter((path) => !text.includes(`from '${path}'`))
      .flatMap((path) => [path, posix.join(file, '..', path)].map((candidate) => this.#sourceOf(candidate)));
    const prefix = `${this.#packageOf(file)?.name}/programs/`;
    const own = PROGRAM_NAME.test(text) ? [...this.#entries].filter(([entry]) => entry.startsWith(prefix)) : [];
    // Only tests start the bundled apps. Product code that names them would otherwise depend on everything.
    const startsApps = /^test\/|\/testing\/|\.test\.ts$/.test(file) && text.includes('dist/bundle');
    const apps = startsApps
      ? this.files.filter((path) => /^apps\/[\w-]+\/src\/(?:main|index|commands)\.tsx?$/.test(path))
      : [];
    return [...named, ...own.map(([, source]) => source), ...apps];
  }
}

function addEdge(edges, node, user) {
  edges.set(node, (edges.get(node) ?? new Set()).add(user));
}
