// The helper that `steppe deploy` uploads beside an app that needs it. As a preload, it prepares the app's process. As the main
// module, it serves a site or runs a command. It runs on the node, so it may import only this directory and `mrmime`.
import { fileURLToPath } from 'node:url';
import { compileModule } from './compile-module.js';
import { holdAllocation, runBackup, runHeld } from './held-allocation.js';
import { parseStrings } from './json-strings.js';
import { servePreviousAssets } from './previous-assets.js';
import { runManager, runShell } from './run-command.js';
import { serveSite } from './serve-site.js';
import { linkVolumes } from './volume-links.js';

const { NOMAD_TASK_DIR: local = '.', STEPPE_APP_LINKS: links, STEPPE_APP_ASSETS: assets } = process.env;
if (links !== undefined) linkVolumes(local, links);
if (assets !== undefined) servePreviousAssets(local, assets);

const self = fileURLToPath(import.meta.url);
const [, main, role, ...args] = process.argv;
if (main === self) {
  const [first = '', ...rest] = args;
  const exit = (code: number): void => process.exit(code);
  if (role === 'site') serveSite(first, rest, [...parseStrings(links ?? '{}').values()]);
  // The node would replace references in an argument.
  else if (role === 'shell') void runShell(self, decodeURIComponent(first)).then(exit);
  else if (role === 'manager') void runManager(self, first, rest).then(exit);
  else if (role === 'compile') void compileModule(self, local, decodeURIComponent(first)).then(exit);
  else if (role === 'hold') holdAllocation();
  else if (role === 'run') void runHeld(self, args).then(exit);
  else if (role === 'backup') void runBackup(self, first, rest).then(exit);
}
