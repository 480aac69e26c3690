name = "postgres"
type = "host"
parameters {
  uid = "65534" # The tasks run as nobody.
}
