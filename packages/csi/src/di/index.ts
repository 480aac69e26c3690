export { csiModule } from './module.js';
