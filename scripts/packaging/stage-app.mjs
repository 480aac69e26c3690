import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { commonJsPath } from './commonjs.mjs';
import { copyDeclarations } from './declarations.mjs';

/**
 * Writes the files of an app: bundles that contain everything, and the types of its library entry. These refer to the
 * packages, so that an agent from the bundle has the same types as one that a program composes itself.
 * @param target - an empty directory
 * @returns the fields of its manifest that depend on these files
 */
export function stageApp({ folder }, target) {
  cpSync(join(folder, 'dist/bundle'), join(target, 'dist/bundle'), { recursive: true });
  const types = './dist/index.d.ts';
  copyDeclarations({ folder, entries: [types], target });
  copyDeclarations({ folder, entries: [types], target, rename: commonJsPath });
  return {
    exports: {
      '.': {
        import: { types, default: './dist/bundle/index.mjs' },
        require: { types: commonJsPath(types), default: './dist/bundle/index.cjs' },
      },
      './package.json': './package.json',
    },
  };
}
