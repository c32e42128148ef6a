// The file of a job with one group and one task, so that a test states only what it depends on.
#pragma once

#include <string>

#include "engine/schema/json_value.hpp"

namespace drover::agent::cluster {

inline const std::string batch_type = "type = \"batch\"\n";
inline const std::string no_restarts = "restart {\n attempts = 0\n mode = \"fail\"\n}\n";
inline const std::string no_rescheduling = "reschedule {\n attempts = 0\n unlimited = false\n}\n";
inline const std::string small_disk = "ephemeral_disk { size = 10 }\n";
inline const std::string small_logs = "logs {\n max_files = 1\n max_file_size = 1\n}\n";

inline std::string resources_block(int cpu, int memory) {
    return "resources {\n cpu = " + std::to_string(cpu) + "\n memory = " + std::to_string(memory) +
           "\n}\n";
}

struct JobFile {
    std::string id;
    std::string script{};                         // for /bin/sh; without one there is no config
    std::string in_job{}, in_group{}, in_task{};  // more HCL
    std::string driver{"raw_exec"}, group{"g"}, task{"t"};

    [[nodiscard]] std::string hcl() const {
        const std::string config = "config {\n command = \"/bin/sh\"\n args = [\"-c\", " +
                                   schema::print_json(script) + "]\n}\n";
        return "job \"" + id + "\" {\n" + in_job + "\n group \"" + group + "\" {\n task \"" + task +
               "\" {\n driver = \"" + driver + "\"\n" + (script.empty() ? "" : config) + in_task +
               "\n}\n" + in_group + "\n}\n}\n";
    }
};

}  // namespace drover::agent::cluster
