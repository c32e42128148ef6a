// The one binary: agent, command line, the executor that tasks run under, and the fetcher.
#include <google/protobuf/stubs/logging.h>

#include <cstdio>
#include <string>
#include <vector>

#include "agent/cli/command.hpp"
#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "agent/main/hidden_commands.hpp"
#include "io/os/process.hpp"

namespace {

// Protobuf logs every text that is not UTF-8. Drover reports those itself, with their place.
void log_for_protobuf(google::protobuf::LogLevel, const char* file, int line,
                      const std::string& message) {
    if (message.find("invalid UTF-8") != std::string::npos) return;
    std::fprintf(stderr, "protobuf: %s:%d: %s\n", file, line, message.c_str());
}

}  // namespace

int main(int argc, char** argv) {
    drover::os::prepare_process();
    if (const auto code = drover::agent::run_task_helper(argc, argv)) return *code;
    // Hidden too: downloads one artifact, and can do nothing else.
    if (argc > 1 && std::string{argv[1]} == "fetch-artifact")
        return drover::agent::fetch::fetch_main();
    google::protobuf::SetLogHandler(log_for_protobuf);
    return drover::agent::cli::run_command_line({argv + 1, argv + argc});
}
