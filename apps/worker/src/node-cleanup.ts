// A dynamic import of the package itself would put all of its exports into the bundle.
export { readMountpoints, removePath, uninstallNode } from '@steppe/agent-core/internal';
