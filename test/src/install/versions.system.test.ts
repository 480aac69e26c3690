import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { version } from '../workspace/version.js';
import { tarballs } from './project.js';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

const readManifest = (tarball: string): Manifest =>
  JSON.parse(execFileSync('tar', ['-xzOf', tarball, 'package/package.json'], { encoding: 'utf8' })) as Manifest;

test('every packed manifest has the version, and requires exactly that of the other packages', () => {
  const versions = tarballs()
    .map(readManifest)
    .flatMap((manifest) =>
      Object.entries({ [manifest.name]: manifest.version, ...manifest.dependencies, ...manifest.peerDependencies }),
    )
    .filter(([name]) => name.startsWith('@steppe/'));
  expect(new Set(versions.map(([, required]) => required))).toEqual(new Set([version]));
});
