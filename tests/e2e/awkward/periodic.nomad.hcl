# This periodic job covers the blocks that a service job cannot have.
job "NAME" {
  type = "batch"

  periodic {
    crons     = ["@daily"]
    time_zone = "Europe/Berlin"
  }

  group "group" {
    task "main" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      env { VERSION = "SERIAL" }
      resources {
        cpu    = 1
        memory = 20
      }
    }
  }
}
