import type sonic = require('sonic-boom');

/** Loads the library on first use, because it fails in a bundle of ES modules that has no `require`. */
const loadSonicBoom = (): typeof sonic => require('sonic-boom');

export = loadSonicBoom;
