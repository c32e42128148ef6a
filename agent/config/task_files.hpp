// What the files of tasks may come from on this node: the blocks `template`, `artifact` and
// `host_volume` of the client's configuration.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent {

// When the files that a template reads change, the agent fills the template in again: once none has
// changed for `min`, or `max` after the first change.
struct TemplateWait {
    Duration min{std::chrono::seconds{5}};
    Duration max{std::chrono::minutes{4}};
};

// A read that fails is repeated after a pause that doubles from `backoff` up to `max_backoff`.
struct TemplateRetry {
    std::uint32_t attempts{12};  // then a task that waits to start fails; 0: never
    Duration backoff{std::chrono::milliseconds{250}};
    Duration max_backoff{std::chrono::minutes{1}};
};

struct TemplateRules {
    std::vector<std::string> denied{"executeTemplate", "plugin", "writeToFile"};
    bool reads_anywhere{};  // disable_file_sandbox
    TemplateWait wait;
    // wait_bounds, for what jobs ask for: at least this, and at most that; 0: any.
    Duration wait_min_least{}, wait_max_most{};
    bool is_wait_told{};  // the configuration has a `wait` block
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
    std::vector<std::string> environment;  // of the agent's own, that the fetcher sees
};

struct HostVolume {
    std::string path;
    bool read_only{};
};
using HostVolumes = std::map<std::string, HostVolume>;

}  // namespace drover::agent
