// @needs registry
import { expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../workspace/version.js';
import { root } from '../workspace/workspace-dirs.js';
import { INSTALL_TIMEOUT_MS, Project } from './project.js';

const inGit = skipUnless(test, existsSync(join(root, '.git')), 'needs a Git checkout');

inGit(
  'npm installs both programs from the URL of the git repository',
  async () => {
    const project = new Project();
    try {
      await project.run('npm', 'install', '--no-audit', '--no-fund', '--allow-git=root', `git+file://${root}`);
      expect(await project.run('npx', 'steppe', 'version')).toContain(`Steppe v${version}\n`);
      expect(await project.run('npx', 'steppe-worker', '-version')).toContain(`Steppe v${version}\n`);
      const program = 'import("steppe").then(({ createServerAgent }) => console.log(typeof createServerAgent))';
      expect(await project.run(process.execPath, '-e', program)).toBe('function\n');
    } finally {
      await project.delete();
    }
  },
  INSTALL_TIMEOUT_MS,
);
