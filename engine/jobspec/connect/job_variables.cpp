#include "engine/jobspec/connect/job_variables.hpp"

#include "engine/base/quoted.hpp"
#include "engine/jobspec/bounds.hpp"

namespace drover::jobspec {

JobVariables::JobVariables(const schema::Job& job)
    : names_{{"JOB_ID", &job.id()}, {"JOB_NAME", &job.name()}, {"NAMESPACE", &job.namespace_()}} {
    for (const schema::StringPair& pair : job.meta()) job_meta_[pair.key()] = &pair.value();
}

void JobVariables::enter(const schema::TaskGroup& group) {
    names_["GROUP_NAME"] = &group.name();
    group_meta_.clear();
    for (const schema::StringPair& pair : group.meta()) group_meta_[pair.key()] = &pair.value();
}

const std::string* JobVariables::find(std::string_view name) const {
    constexpr std::string_view meta = "META_";
    const auto in = [](const Values& values, std::string_view key) {
        const auto found = values.find(key);
        return found == values.end() ? nullptr : found->second;
    };
    if (!name.starts_with(meta)) return in(names_, name);
    const std::string* const own = in(group_meta_, name.substr(meta.size()));
    return own != nullptr ? own : in(job_meta_, name.substr(meta.size()));
}

Result<std::string> JobVariables::interpolated_once(std::string_view text) const {
    constexpr std::string_view prefix = "${NOMAD_";
    std::string result;
    for (std::size_t close = text.find('}'); close != text.npos; close = text.find('}')) {
        const std::size_t open = text.rfind(prefix, close);
        const std::string* const value =
            open == text.npos ? nullptr : find(text.substr(0, close).substr(open + prefix.size()));
        result += text.substr(0, value == nullptr ? close + 1 : open);
        text.remove_prefix(close + 1);
        if (value == nullptr) continue;
        if (result.size() + value->size() > name_bytes_max)
            return fail(Errc::invalid_argument,
                        "has " + std::to_string(result.size() + value->size()) +
                            " bytes or more with the values of its ${...}, and the limit is " +
                            std::to_string(name_bytes_max) + "; name shorter values");
        result += *value;
    }
    return result.append(text);
}

// A value may name further variables. A second call must find none of them left.
Result<void> JobVariables::interpolate(std::string& text, const char* field) const {
    constexpr int depth_max = 8;
    const std::string written = text;
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument, field + (" " + drover::quoted(written)) + " " + why);
    };
    for (int depth = 0; depth <= depth_max; ++depth) {
        auto next = interpolated_once(text);
        if (!next) return refuse(next.error().message);
        if (*next == text) return {};
        text = std::move(*next);
    }
    return refuse("has variables that name each other more than 8 levels deep; write the value");
}

}  // namespace drover::jobspec
