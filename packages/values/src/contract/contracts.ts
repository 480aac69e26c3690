export * from './contract.js';
export * from './methods.js';
export * from './place.js';
