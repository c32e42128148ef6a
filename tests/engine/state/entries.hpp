// Builds the log entries that many tests apply.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/uuid.hpp"
#include "engine/schema/entry.pb.h"

namespace drover::entries {

inline schema::Entry level_change(std::uint32_t level) {
    schema::Entry entry;
    entry.mutable_change_feature_level()->set_level(level);
    return entry;
}

inline schema::Entry job_stop(const std::string& id, const std::string& namespace_ = "default") {
    schema::Entry entry;
    entry.mutable_deregister_job()->set_namespace_(namespace_);
    entry.mutable_deregister_job()->set_job_id(id);
    return entry;
}

inline schema::Entry job_purge(const std::string& id, const std::string& namespace_ = "default") {
    schema::Entry entry = job_stop(id, namespace_);
    entry.mutable_deregister_job()->set_purge(true);
    return entry;
}

inline schema::Entry node_status_change(const Uuid& node, const std::string& status) {
    schema::Entry entry;
    entry.mutable_change_node_status()->set_node_id(node.raw());
    entry.mutable_change_node_status()->set_status(status);
    return entry;
}

inline schema::Entry eligibility_change(const Uuid& node, const std::string& eligibility) {
    schema::Entry entry;
    entry.mutable_change_node_eligibility()->set_node_id(node.raw());
    entry.mutable_change_node_eligibility()->set_eligibility(eligibility);
    return entry;
}

inline schema::Entry deployment_status_change(const std::string& raw_id, const std::string& status,
                                              const std::string& description = "") {
    schema::Entry entry;
    auto& change = *entry.mutable_change_deployment()->mutable_status();
    change.set_deployment_id(raw_id);
    change.set_status(status);
    change.set_description(description);
    return entry;
}

// `details` holds whatever else the client reports.
inline schema::Entry client_report(const Uuid& allocation, const std::string& client_status,
                                   const schema::Allocation& details = {}) {
    schema::Entry entry;
    schema::Allocation& report = *entry.mutable_update_allocations()->add_allocations() = details;
    report.set_id(allocation.raw());
    report.set_client_status(client_status);
    return entry;
}

}  // namespace drover::entries
