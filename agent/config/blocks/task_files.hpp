// The client's settings for the files of tasks: the blocks `template`, `artifact` and
// `host_volume`.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/templates/settings.hpp"

namespace drover::agent {

using TemplateWait = templates::Wait;
using TemplateRetry = templates::Retry;

struct TemplateRules : templates::WaitRules {
    std::vector<std::string> denied{"executeTemplate", "plugin", "writeToFile"};
    bool reads_anywhere{};               // disable_file_sandbox
    bool uses_agent_consul_token{true};  // for a task without a token of its own
    Duration block_query_wait{std::chrono::minutes{5}};
    TemplateRetry nomad_retry{}, consul_retry{}, vault_retry{};
};

struct ArtifactRules {
    Duration http_timeout{std::chrono::minutes{30}};
    Duration git_timeout{std::chrono::minutes{30}};
    Duration s3_timeout{std::chrono::minutes{30}};
    std::int64_t download_bytes_max{100'000'000'000};
    std::int64_t unpacked_bytes_max{100'000'000'000};
    std::int64_t unpacked_files_max{4096};
    bool uses_instance_role{};             // for S3; follows from `cloud`
    std::vector<std::string> environment;  // the agent's variables that the downloader inherits
};

struct HostVolume {
    std::string path;
    bool read_only{};
};
using HostVolumes = std::map<std::string, HostVolume>;

}  // namespace drover::agent
