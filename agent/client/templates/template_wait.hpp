// How long the changes of what a template reads are gathered before it is filled in again.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "agent/config/task_files.hpp"

namespace drover::schema {
class Template;
}

namespace drover::agent {

// What the template says, within the node's bounds; or else what the node says.
[[nodiscard]] TemplateWait wait_of(const schema::Template& block, const TemplateRules& rules);
// The same for lookups. Where neither says anything the wait is short: a proxy must learn soon
// that an instance has gone.
[[nodiscard]] TemplateWait data_wait_of(const schema::Template& block, const TemplateRules& rules);

class GatheredChanges {
public:
    using Clock = std::chrono::steady_clock;
    using Traces = std::map<std::string, std::string>;  // by file

    explicit GatheredChanges(TemplateWait wait) : wait_{wait} {}

    // Whether the files, which were filled in as `last`, have changed, and have settled since.
    [[nodiscard]] bool settled(const Traces& last, const Traces& current, Clock::time_point now);
    // When to look again at the latest; none while nothing has changed.
    [[nodiscard]] std::optional<Duration> left(Clock::time_point now) const;

private:
    struct Changes {
        Clock::time_point first, latest;
        Traces traces;
    };
    TemplateWait wait_;
    std::optional<Changes> changes_;
};

}  // namespace drover::agent
