// This is a module of its own, because a dynamic import of the package's entry point would load all of that package.
export { versionText } from '@steppe/agent-core/internal';
