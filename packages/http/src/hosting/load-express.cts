import type express = require('express');

// Loaded on first use, because client agents rarely need it. Only CommonJS can load synchronously.
const loadExpress = (): typeof express => require('express');

export = loadExpress;
