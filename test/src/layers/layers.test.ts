// The linter checks imports against the layers. These tests check the manifests, which it does not visit.
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, workspaceDirs } from '../workspace/workspace-dirs.js';

interface Layer {
  readonly members: readonly string[];
  readonly mayImport: readonly string[];
}
interface LayerTable {
  readonly layers: Readonly<Record<string, Layer>>;
  readonly exceptions: readonly { readonly from: string; readonly to: string }[];
}
interface Manifest {
  readonly name: string;
  readonly dependencies?: object;
  readonly peerDependencies?: object;
}

const readJson = (path: string): unknown => JSON.parse(readFileSync(join(root, path), 'utf8'));
const { layers, exceptions } = readJson('tooling/layers.json') as LayerTable;
const manifests = workspaceDirs.map((directory) => readJson(`${directory}/package.json`) as Manifest);

test('the layer table lists exactly the packages of the workspace', () => {
  const listed = Object.values(layers).flatMap(({ members }) => members);
  expect(listed.toSorted()).toEqual(manifests.map(({ name }) => name).toSorted());
});

test.each(manifests)('$name declares only packages that its layer may import', (manifest) => {
  const mayImport = Object.values(layers).find(({ members }) => members.includes(manifest.name))?.mayImport ?? [];
  const allowed = new Set([
    ...mayImport.flatMap((layer) => layers[layer]?.members ?? []),
    ...exceptions.filter(({ from }) => from === manifest.name).map(({ to }) => to),
  ]);
  const declared = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  expect(declared.filter((name) => name.startsWith('@steppe/') && !allowed.has(name))).toEqual([]);
});
