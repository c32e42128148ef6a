job "identity" {
  group "main" {
    task "app" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1d"]
      }
      identity { file = true }
      template {
        destination = "local/word"
        change_mode = "noop"
        data        = "{{ with nomadVar \"nomad/jobs/identity\" }}{{ .word }}{{ end }}"
      }
      resources { memory = 64 }
    }
  }
}
