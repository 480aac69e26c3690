import '../node_modules/jest/bin/jest.js';
