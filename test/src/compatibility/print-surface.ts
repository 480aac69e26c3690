// `node print-surface.js CHECKOUT`: the surface of a built checkout as JSON.
import { collectSurface } from './surface.js';

const [root = '.'] = process.argv.slice(2);
console.log(JSON.stringify(await collectSurface(root), null, 2));
process.exit();
