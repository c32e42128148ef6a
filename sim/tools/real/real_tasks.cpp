#include "sim/tools/real/real_tasks.hpp"

#include <csignal>
#include <fstream>

#include "sim/scenario/task_environment.hpp"

namespace drover::sim {
namespace {

// A simulated task takes a quarter of a second to stop, on average.
constexpr const char* task_script = R"sh(
note() { printf '%s %s %s\n' "$1" $$ "$NOMAD_JOB_ID" >>/run/tasks; }
trap '' HUP USR1 USR2
trap 'kill $!; sleep 0.25; note stopped; exit 143' INT TERM QUIT
note started
sleep "$1" & wait $!
if [ "$2" = 0 ]; then note completed; else note failed; fi
exit "$2"
)sh";

}  // namespace

schema::Job with_real_tasks(schema::Job job) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (schema::Task& task : *group.mutable_tasks()) {
            const std::string time{variable_of(task, "SIM_RUN_FOR_NS")};
            const std::string code{variable_of(task, "SIM_EXIT_CODE")};
            task.set_driver("raw_exec");
            task.clear_user();
            task.clear_config();
            // Variables such as PATH or LD_PRELOAD would choose the code that runs.
            for (schema::StringPair& pair : *task.mutable_env()) {
                if (pair.key() != revision_key && !pair.key().starts_with("SIM_"))
                    pair.set_key("SCENARIO_" + pair.key());
            }
            schema::ValuePair& arguments = *task.add_config();
            arguments.set_key("args");
            for (const auto& word : std::vector<std::string>{
                     "-c", task_script, "task", time.empty() ? "infinity" : time + "e-9",
                     code.empty() ? "0" : code})
                arguments.mutable_value()->mutable_list()->add_items()->set_text(word);
            schema::ValuePair& command = *task.add_config();
            command.set_key("command");
            command.mutable_value()->set_text("/bin/sh");
        }
    }
    return job;
}

void RealTasks::follow(Marks& marks) {
    std::ifstream log{"/run/tasks"};
    log.seekg(offset_);
    pid_t pid = 0;
    for (std::string event, job; std::getline(log >> event >> pid >> std::ws, job) && log.good();) {
        offset_ = log.tellg();
        marks.add(event == "started"     ? MarkName{"task.started"}
                  : event == "stopped"   ? MarkName{"task.stopped"}
                  : event == "completed" ? MarkName{"task.completed"}
                                         : MarkName{"task.failed"});
        jobs_[pid] = job;
        if (event != "started") jobs_.erase(pid);
    }
    std::erase_if(jobs_, [](const auto& task) { return ::kill(task.first, 0) != 0; });
}

std::int64_t RealTasks::running(std::string_view job) const {
    return std::ranges::count_if(jobs_, [&](const auto& task) { return task.second == job; });
}

}  // namespace drover::sim
