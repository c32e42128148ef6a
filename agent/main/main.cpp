// The one binary: agent, command line, the executor that tasks run under, and the fetcher.
#include <google/protobuf/stubs/logging.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "agent/cli/command.hpp"
#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "drivers/shared/alloc_exec/helper.hpp"
#include "drivers/shared/executor/executor.hpp"
#include "drivers/shared/logs/log_monitor.hpp"

namespace {

// Protobuf logs every text that is not UTF-8. Drover reports those itself, with their place.
void log_for_protobuf(google::protobuf::LogLevel, const char* file, int line,
                      const std::string& message) {
    if (message.find("invalid UTF-8") != std::string::npos) return;
    std::fprintf(stderr, "protobuf: %s:%d: %s\n", file, line, message.c_str());
}

}  // namespace

int main(int argc, char** argv) {
    // Hidden: what a raw_exec task runs under. It never touches anything else of the agent.
    if (argc > 1 && std::string{argv[1]} == "executor") {
        return drover::drivers::executor_main(argc - 1, argv + 1);
    }
    // Hidden too: downloads one artifact, and can do nothing else.
    if (argc > 1 && std::string{argv[1]} == "fetch-artifact")
        return drover::agent::fetch::fetch_main();
    // Hidden: what lets a further command into a task.
    if (argc > 1 && std::string{argv[1]} == "entrance") {
        std::_Exit(
            drover::drivers::exec_helper_main(argc - 1, argv + 1));  // see executor_program.cpp
    }
    if (argc > 1 && std::string{argv[1]} == "log-monitor")
        std::_Exit(drover::drivers::log_monitor_main(argc - 1, argv + 1));
    google::protobuf::SetLogHandler(log_for_protobuf);
    return drover::agent::cli::run_command_line({argv + 1, argv + argc});
}
