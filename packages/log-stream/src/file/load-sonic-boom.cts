import type sonic = require('sonic-boom');

/** For `lazyLibrary`, because an import of it fails in a bundle of ES modules that has no `require`. */
const requireSonicBoom = (): typeof sonic => require('sonic-boom');

export = requireSonicBoom;
