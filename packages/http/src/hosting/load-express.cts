import type express = require('express');

// Loaded on first use, because most agents do not need it. Only CommonJS can load synchronously.
const loadExpress = (): typeof express => require('express');

export = loadExpress;
