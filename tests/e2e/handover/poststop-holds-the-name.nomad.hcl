# Its poststop task cannot start without the variable nomad/jobs/cms.
job "cms" {
  group "g" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1d"]
      }
    }
    task "goodbye" {
      driver = "raw_exec"
      lifecycle { hook = "poststop" }
      config { command = "/bin/true" }
      template {
        destination = "local/key"
        data        = "{{ with nomadVar \"nomad/jobs/cms\" }}{{ .key }}{{ end }}"
      }
    }
  }
}
