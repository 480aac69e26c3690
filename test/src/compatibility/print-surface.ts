// `node print-surface.js CHECKOUT`: the surface of a built checkout as JSON.
import { collectSurface } from './surface.js';

const [root = '.'] = process.argv.slice(2);
// A pipe takes only a part at once.
process.stdout.write(`${JSON.stringify(await collectSurface(root), null, 2)}\n`, () => process.exit());
