// A module of its own, because importing the whole entry on demand would load all of it.
export { versionText } from '@steppe/agent-core/internal';
