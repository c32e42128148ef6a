variable "prohibit_overlap" { default = true }

job "report" {
  type = "batch"

  periodic {
    crons            = ["* * * * *"]
    prohibit_overlap = var.prohibit_overlap
  }

  group "report" {
    task "report" {
      driver = "exec"
      config {
        command = "/usr/local/bin/report"
      }
    }
  }
}
