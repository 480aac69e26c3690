// The program that `steppe backups enable` uploads.
process.exitCode = 1;
