# A periodic job, for the blocks that a service cannot have.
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
