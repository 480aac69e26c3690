import type bcrypt = require('bcryptjs');
import type ipaddr = require('ipaddr.js');
import type picomatch = require('picomatch');
import type yaml = require('yaml');

// These libraries are loaded on first use, because loading them takes longer than most commands. Only CommonJS can load
// synchronously. `bcryptjs` and `yaml` require modules of Node.js, so their callers use `lazyLibrary`.
const requireBcrypt = (): typeof bcrypt => require('bcryptjs');
const loadIpaddr = (): typeof ipaddr => require('ipaddr.js');
const loadPicomatch = (): typeof picomatch => require('picomatch');
const requireYaml = (): typeof yaml => require('yaml');

export = { requireBcrypt, loadIpaddr, loadPicomatch, requireYaml };
