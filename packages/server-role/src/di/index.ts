export { serverRoleModule } from './server-role-module.js';
