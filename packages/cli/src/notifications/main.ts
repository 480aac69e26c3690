// The program that `steppe notifications enable` uploads.
process.exitCode = 1;
