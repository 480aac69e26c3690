/**
 * Access control for your own resources, without anything of Node.js: for browsers, and code that they share with servers.
 * @packageDocumentation
 */
export { createPolicyCompiler as createAcl } from '../standalone/policy-compiler.js';
export type { CreateAclOptions, PolicyCompiler } from '../standalone/policy-compiler.js';
export { permittedCapabilities as allowedCapabilities } from '../standalone/permissions.js';
export type { Permissions } from '../standalone/permissions.js';
export type { Policy, ResourceDefinitions } from '../standalone/policy.js';
export type { Explanation } from '../explain/explanation.js';
