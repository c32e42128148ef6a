// Interpolates the variables that are known without a node. Tasks and ports are named after a
// Connect service, so the servers must know its name.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/job.pb.h"

namespace drover::jobspec {

// The job must outlive it. No result is longer than a name may be, so the work for each is bounded.
class JobVariables {
public:
    explicit JobVariables(const schema::Job& job);

    void enter(const schema::TaskGroup& group);
    // `field` names the text in an error.
    [[nodiscard]] Result<void> interpolate(std::string& text, const char* field) const;

private:
    using Values = std::map<std::string_view, const std::string*>;

    [[nodiscard]] const std::string* find(std::string_view name) const;
    [[nodiscard]] Result<std::string> interpolated_once(std::string_view text) const;

    Values names_, job_meta_, group_meta_;
};

}  // namespace drover::jobspec
