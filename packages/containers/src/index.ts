/**
 * Task drivers for containers: `docker` and `podman`, which differ in their settings. Both need an engine that offers
 * Docker's HTTP API.
 * @packageDocumentation
 */
export { ContainerDriver } from './container-driver.js';
export type { ContainerDriverDeps, ContainerDriverOptions } from './container-driver.js';
