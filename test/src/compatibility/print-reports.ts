// `node print-reports.js CHECKOUT`: the API report of a built checkout as JSON, by file name.
import { entryReports } from './entry-reports.js';

const [root = '.'] = process.argv.slice(2);
console.log(JSON.stringify(Object.fromEntries(entryReports(root))));
