// Integration tests upload this in place of the ingress's controller, whose packages take a second to pack for each command.
process.exitCode = 1;
