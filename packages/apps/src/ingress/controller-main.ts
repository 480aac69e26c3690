// The program that `steppe ingress enable` uploads. Its package is private, so this one publishes it.
import '#ingress-controller';
