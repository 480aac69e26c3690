// The program that `steppe ingress enable` uploads. `@steppe/ingress` is private, so this package publishes it.
import '#ingress-controller';
