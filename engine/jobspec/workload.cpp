// Limits the products of a job's fields: the data that the scheduler copies for each allocation,
// group and task. Sizes are estimated from the job alone. See bounds.hpp.
#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "engine/base/saturating.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/schema/job.pb.h"

namespace drover::jobspec {
namespace {

constexpr std::int64_t canaries_max = 10'000;
constexpr std::int64_t allocations_bytes_max = std::int64_t{128} << 20;
constexpr std::int64_t inherited_bytes_max = std::int64_t{128} << 20;
constexpr std::int64_t instructions_max = 1'000'000;  // total for all regular expressions

// The memory that a task, port, device or rule uses in addition to its strings.
constexpr std::int64_t bytes_per_part = 128;
constexpr std::int64_t bytes_per_group = 1024;

std::int64_t bytes_of(const std::string& text) { return static_cast<std::int64_t>(text.size()); }
std::int64_t bytes_of(const google::protobuf::Message& part) {
    return static_cast<std::int64_t>(part.ByteSizeLong());
}

template <class Parts>
std::int64_t bytes_of_all(const Parts& parts, std::int64_t each) {
    std::int64_t bytes = 0;
    for (const auto& part : parts) bytes += each + bytes_of(part);
    return bytes;
}

template <class Networks>
std::int64_t network_bytes(const Networks& networks) {
    std::int64_t bytes = 0;
    for (const schema::NetworkResource& network : networks) {
        const int ports = network.reserved_ports_size() + network.dynamic_ports_size();
        bytes += bytes_per_part * (1 + ports) + 2 * bytes_of(network);
    }
    return bytes;
}

// The servers store an instance of each of these services for each allocation.
template <class Services>
std::int64_t service_bytes(const Services& services) {
    std::int64_t bytes = 0;
    for (const schema::Service& service : services) {
        if (service.provider() != "nomad") continue;
        bytes += bytes_per_part + 2 * bytes_of(service.name()) + bytes_of(service.address()) +
                 std::max(bytes_of_all(service.tags(), 2), bytes_of_all(service.canary_tags(), 2));
    }
    return bytes;
}

// An allocation's metrics quote the constraints that excluded nodes. The longest constraint serves
// as the estimate.
template <class Constraints>
std::int64_t longest_of(const Constraints& constraints) {
    std::int64_t longest = 0;
    for (const auto& one : constraints) longest = std::max(longest, bytes_of(one));
    return longest;
}

std::int64_t allocation_bytes(const schema::TaskGroup& group) {
    std::int64_t bytes = 2 * bytes_of(group.name()) + network_bytes(group.networks()) +
                         service_bytes(group.services());
    std::int64_t constraint = longest_of(group.constraints());
    for (const schema::Task& task : group.tasks()) {
        const schema::Resources& resources = task.resources();
        bytes += bytes_per_part + 2 * bytes_of(task.name()) + network_bytes(resources.networks()) +
                 bytes_per_part * resources.devices_size() + service_bytes(task.services());
        constraint = std::max(constraint, longest_of(task.constraints()));
    }
    return bytes + constraint;
}

tl::unexpected<Error> beyond(std::int64_t limit, const std::string& what, const char* remedy) {
    return fail(Errc::invalid_argument,
                what + ", and the limit is " + std::to_string(limit) + "; " + remedy);
}

Result<void> check_allocations(const schema::Job& job, std::int64_t nodes) {
    const bool on_every_node = job.type() == "system" || job.type() == "sysbatch";
    const std::int64_t of_job = bytes_of(job.id()) + bytes_of(job.name()) +
                                bytes_of(job.namespace_()) + bytes_of(job.node_pool()) +
                                bytes_of_all(job.datacenters(), 8) + longest_of(job.constraints());
    std::int64_t canaries = 0, allocations = 0, bytes = 0;
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.count() <= 0) continue;
        // In a system job, `canary` is a percentage and adds no allocations.
        const std::int64_t own_canaries = on_every_node ? 0 : std::max(group.update().canary(), 0);
        const std::int64_t count = group.count() * (on_every_node ? nodes : 1) + own_canaries;
        canaries += own_canaries;
        allocations = saturating_add(allocations, count);
        bytes = saturating_add(bytes, saturating_mul(count, of_job + allocation_bytes(group)));
    }
    if (canaries > canaries_max) {
        return beyond(canaries_max,
                      "update.canary is " + std::to_string(canaries) + " in all groups together",
                      "ask for fewer canaries");
    }
    if (bytes <= allocations_bytes_max) return {};
    return beyond(allocations_bytes_max,
                  "the " + std::to_string(allocations) + " allocations of the job take " +
                      std::to_string(bytes) + " bytes",
                  "lower the count, or shorten the id, names, ports and tags that each repeats");
}

Result<void> check_inherited(const schema::Job& job) {
    constexpr std::int64_t bytes_per_pair = 64;
    std::int64_t rules = bytes_per_group + bytes_of_all(job.constraints(), bytes_per_part) +
                         bytes_of_all(job.affinities(), bytes_per_part) +
                         bytes_of_all(job.spreads(), bytes_per_part);
    for (const schema::Spread& spread : job.spreads()) {
        rules += bytes_per_pair * spread.spread_target_size();
    }
    const std::int64_t meta = bytes_of_all(job.meta(), bytes_per_pair);
    std::int64_t bytes = 0;
    for (const schema::TaskGroup& group : job.task_groups()) {
        const std::int64_t per_task = meta + bytes_of_all(group.meta(), bytes_per_pair);
        bytes = saturating_add(bytes, rules + per_task * group.tasks_size());
    }
    if (bytes <= inherited_bytes_max) return {};
    return beyond(inherited_bytes_max,
                  "the constraints, affinities, spreads and meta that the " +
                      std::to_string(job.task_groups_size()) +
                      " groups and their tasks inherit take " + std::to_string(bytes) + " bytes",
                  "split the job, or move them to the groups and tasks that need them");
}

// Counts the instructions of the compiled regular expressions, and stops compiling at the limit.
class PatternCount {
public:
    template <class Owner>
    void add(const Owner& owner, std::int64_t times) {
        for (const auto& one : owner.constraints()) add_one(one.operand(), one.r_target(), times);
        for (const auto& one : owner.affinities()) add_one(one.operand(), one.r_target(), times);
    }
    [[nodiscard]] std::int64_t instructions() const { return instructions_; }

private:
    void add_one(const std::string& operand, const std::string& pattern, std::int64_t times) {
        if (operand != "regexp" || instructions_ > instructions_max) return;
        const auto [known, is_new] = sizes_.try_emplace(pattern);
        if (is_new) known->second = size_of(pattern);
        instructions_ += known->second * times;
    }

    static std::int64_t size_of(const std::string& pattern) {
        constexpr std::int64_t of_any_pattern = 16;
        if (bytes_of(pattern) > instructions_max) return bytes_of(pattern);
        RE2::Options options;
        options.set_log_errors(false);
        const RE2 compiled{pattern, options};
        if (compiled.error_code() == RE2::ErrorPatternTooLarge) return instructions_max / 2;
        return of_any_pattern + std::max<std::int64_t>(compiled.ProgramSize(), bytes_of(pattern));
    }

    std::map<std::string_view, std::int64_t> sizes_;
    std::int64_t instructions_ = 0;
};

Result<void> check_patterns(const schema::Job& job) {
    PatternCount count;
    count.add(job, job.task_groups_size());
    for (const schema::TaskGroup& group : job.task_groups()) {
        count.add(group, 1);
        for (const schema::Task& task : group.tasks()) {
            count.add(task, 1);
            for (const auto& device : task.resources().devices()) count.add(device, 1);
        }
    }
    if (count.instructions() <= instructions_max) return {};
    return beyond(instructions_max,
                  "the regexp constraints and affinities of all groups compile to " +
                      std::to_string(count.instructions()) + " instructions or more",
                  "write fewer or simpler patterns");
}

}  // namespace

Result<void> check_workload(const schema::Job& job, std::uint64_t nodes) {
    return check_allocations(job, static_cast<std::int64_t>(nodes))
        .and_then([&] { return check_inherited(job); })
        .and_then([&] { return check_patterns(job); });
}

}  // namespace drover::jobspec
