# Its poststop task fails for ever.
job "shop" {
  group "web" {
    restart {
      attempts = 1
      interval = "1h"
      delay    = "2s"
      mode     = "delay"
    }
    task "web" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["9000"]
      }
    }
    task "tidy" {
      driver = "raw_exec"
      lifecycle { hook = "poststop" }
      config { command = "/bin/false" }
    }
  }
}
