#include "engine/policy/workload.hpp"

#include "engine/base/quoted.hpp"

namespace drover::acl {
namespace {

// Removes "/label" from the front of `path` and returns whether it was there. An empty label never
// matches.
bool take_label(std::string_view& path, std::string_view label) {
    if (label.empty() || !path.starts_with('/') || !path.substr(1).starts_with(label)) return false;
    path.remove_prefix(1 + label.size());
    return true;
}

}  // namespace

Result<void> check_attachment(const Attachment& attachment) {
    const auto needs = [](const std::string& part, std::string_view what, const std::string& whole,
                          std::string_view of) -> Result<void> {
        if (part.empty() || !whole.empty()) return {};
        return fail(Errc::invalid_argument, std::string{what} + " " + quoted(part) +
                                                " is named without its " + std::string{of} +
                                                "; name that too");
    };
    return needs(attachment.job, "job", attachment.namespace_, "namespace")
        .and_then([&] { return needs(attachment.group, "group", attachment.job, "job"); })
        .and_then([&] { return needs(attachment.task, "task", attachment.group, "group"); });
}

bool is_attached(const Attachment& attachment, const Workload& workload) {
    const auto asks_for = [](const std::string& expected, const std::string& label) {
        return expected.empty() || expected == label;
    };
    return !attachment.namespace_.empty() && check_attachment(attachment) &&
           attachment.namespace_ == workload.namespace_ && asks_for(attachment.job, workload.job) &&
           asks_for(attachment.group, workload.group) && asks_for(attachment.task, workload.task);
}

bool is_own_variable(const Workload& workload, std::string_view namespace_, std::string_view path) {
    constexpr std::string_view root = "nomad/jobs";
    if (namespace_ != workload.namespace_ || !path.starts_with(root)) return false;
    path.remove_prefix(root.size());
    for (const std::string* label : {&workload.job, &workload.group, &workload.task}) {
        if (path.empty()) return true;
        if (!take_label(path, *label)) return false;
    }
    return path.empty();
}

}  // namespace drover::acl
