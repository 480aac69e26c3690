export { JoinProvider } from './join-provider.js';
