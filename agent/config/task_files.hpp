// The client's settings for the files of tasks: the blocks `template`, `artifact` and
// `host_volume`.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent {

// After a change of its inputs, a template is rendered again once they have been stable for `min`,
// or at the latest `max` after the first change.
struct TemplateWait {
    Duration min{std::chrono::seconds{5}};
    Duration max{std::chrono::minutes{4}};
};

// A failed read is retried after a delay that doubles from `backoff` up to `max_backoff`.
struct TemplateRetry {
    // After this many attempts, a task that is waiting to start fails. 0 means no limit.
    std::uint32_t attempts{12};
    Duration backoff{std::chrono::milliseconds{250}};
    Duration max_backoff{std::chrono::minutes{1}};
};

struct TemplateRules {
    std::vector<std::string> denied{"executeTemplate", "plugin", "writeToFile"};
    bool reads_anywhere{};  // disable_file_sandbox
    TemplateWait wait;
    // wait_bounds: the lowest `min` and the highest `max` that a job may set. 0 means no bound.
    Duration wait_min_least{}, wait_max_most{};
    bool has_wait_block{};  // whether the configuration has a `wait` block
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
    std::vector<std::string> environment;  // the agent's variables that the downloader inherits
};

struct HostVolume {
    std::string path;
    bool read_only{};
};
using HostVolumes = std::map<std::string, HostVolume>;

}  // namespace drover::agent
