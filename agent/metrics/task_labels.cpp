// Builds metric labels from a job. See task_labels.hpp.
#include "agent/metrics/task_labels.hpp"

#include <algorithm>
#include <cctype>
#include <map>

#include "agent/config/telemetry.hpp"
#include "engine/schema/job.pb.h"

namespace drover::agent::metrics {
namespace {

// Meta labels are limited because every metric of a task repeats them, and a statsd line must fit
// into one datagram.
constexpr std::size_t meta_labels_max = 32;
constexpr std::size_t meta_label_bytes_max = 256;

std::string label_name_of(std::string key) {
    std::ranges::replace_if(key, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
    if (key.empty() || std::isdigit(static_cast<unsigned char>(key.front())) != 0)
        key.insert(key.begin(), '_');
    return key;
}

bool is_free_label(const std::string& name, const Labels& labels) {
    return name != "host" && name != "quantile" && name != "le" && !name.starts_with("__") &&
           std::ranges::none_of(labels, [&](const auto& label) { return label.first == name; });
}

}  // namespace

void add_parent_labels(const schema::Job& job, Labels& labels) {
    for (const std::string kind : {"dispatch", "periodic"}) {
        const std::string opening = job.parent_id() + "/" + kind + "-";
        if (!job.id().starts_with(opening)) continue;
        labels.emplace_back("parent_id", job.parent_id());
        labels.emplace_back(kind + "_id", job.id().substr(opening.size()));
    }
}

void add_meta_labels(const schema::Job& job, const std::string& group, const std::string& task,
                     const Telemetry& telemetry, Labels& labels) {
    const std::vector<std::string>& allowed = telemetry.allowed_metadata_keys_in_metrics;
    std::map<std::string, std::string> meta;
    const auto take = [&](const auto& pairs) {
        for (const auto& pair : pairs) {
            if (allowed.empty() || std::ranges::count(allowed, pair.key()) != 0)
                meta[pair.key()] = pair.value();
        }
    };
    take(job.meta());
    for (const schema::TaskGroup& one : job.task_groups()) {
        if (one.name() != group) continue;
        take(one.meta());
        for (const schema::Task& inner : one.tasks()) {
            if (inner.name() == task) take(inner.meta());
        }
    }
    const std::size_t size_max = labels.size() + meta_labels_max;
    for (const auto& [key, value] : meta) {
        if (labels.size() == size_max) return;
        if (key.size() + value.size() > meta_label_bytes_max) continue;
        std::string name = label_name_of(key);
        if (is_free_label(name, labels)) labels.emplace_back(std::move(name), value);
    }
}

}  // namespace drover::agent::metrics
