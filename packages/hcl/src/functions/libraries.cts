import type bcrypt = require('bcryptjs');
import type ipaddr = require('ipaddr.js');
import type picomatch = require('picomatch');
import type yaml = require('yaml');

// These libraries are loaded on first use, because loading them takes longer than most commands. Only CommonJS can load
// synchronously.
const loadBcrypt = (): typeof bcrypt => require('bcryptjs');
const loadIpaddr = (): typeof ipaddr => require('ipaddr.js');
const loadPicomatch = (): typeof picomatch => require('picomatch');
const loadYaml = (): typeof yaml => require('yaml');

export = { loadBcrypt, loadIpaddr, loadPicomatch, loadYaml };
