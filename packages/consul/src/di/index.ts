export { consulModule } from './module.js';
export { consulPoolModule } from './pool-module.js';
