// Programs that bundle the command line name this entry.
import '@steppe/apps/programs/app-helper';
