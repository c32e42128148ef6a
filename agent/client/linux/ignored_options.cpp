// Every option works on Linux.
#include "agent/client/ignored_options.hpp"

namespace drover::agent {

std::vector<std::string> ignored_client_keys(const Config& /*config*/) { return {}; }

std::vector<std::string> ignored_task_options(const client::StartTask& /*start*/) { return {}; }

}  // namespace drover::agent
