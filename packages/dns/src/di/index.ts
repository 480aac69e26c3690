export { dnsModule } from './module.js';
export { dnsStateModule } from './state-module.js';
