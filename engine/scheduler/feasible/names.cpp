#include "engine/scheduler/feasible/names.hpp"

#include <utility>

#include "engine/base/numbers.hpp"
#include "engine/schema/objects/placement_batch.hpp"

namespace drover::scheduler {

std::string allocation_name(std::string_view job_id, std::string_view group, std::uint64_t index) {
    std::string name{job_id};
    name += '.';
    name += group;
    return schema::numbered_name(name, index);
}

std::uint64_t index_of(std::string_view name) {
    const auto open = name.rfind('[');
    if (open == std::string_view::npos || !name.ends_with(']')) return 0;
    const auto digits = name.substr(open + 1, name.size() - open - 2);
    return parse_number<std::uint64_t>(digits).value_or(0);
}

NameIndex::NameIndex(std::string job_id, std::string group, std::uint64_t count)
    : job_id_{std::move(job_id)}, group_{std::move(group)}, count_{count} {}

std::vector<std::string> NameIndex::next(std::size_t how_many) {
    std::vector<std::string> names;
    for (std::uint64_t i = 0; i < count_ && names.size() < how_many; ++i) {
        if (!is_free(i)) continue;
        used_.insert(i);
        names.push_back(name(i));
    }
    return names;
}

std::vector<std::string> NameIndex::next_canaries(std::size_t how_many, const NameSet& canaries,
                                                  const NameSet& replaced) const {
    std::vector<std::string> names;
    NameSet chosen = canaries;
    const auto choose = [&](std::uint64_t index) {
        auto canary = name(index);
        if (!chosen.insert(canary).second) return;
        names.push_back(std::move(canary));
    };
    for (std::uint64_t i = 0; i < count_ && names.size() < how_many; ++i) {
        if (replaced.contains(name(i))) choose(i);
    }
    for (std::uint64_t i = 0; i < count_ && names.size() < how_many; ++i) {
        if (is_free(i)) choose(i);
    }
    for (std::uint64_t i = count_; names.size() < how_many; ++i) choose(i);
    return names;
}

}  // namespace drover::scheduler
