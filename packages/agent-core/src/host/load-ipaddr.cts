import type ipaddr = require('ipaddr.js');

// Loaded on first use, because only `/v1/agent/host` needs it. Only CommonJS can load synchronously.
const loadIpaddr = (): typeof ipaddr => require('ipaddr.js');

export = loadIpaddr;
