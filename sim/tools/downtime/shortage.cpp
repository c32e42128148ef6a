#include "sim/tools/downtime/shortage.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>

namespace drover::sim::downtime {
namespace {

constexpr Duration tick = std::chrono::milliseconds{100};
// From the end of one process to the start of the next, with the reports between them.
constexpr Duration handover = std::chrono::seconds{1};
// The longest TTL of a heartbeat, and its grace.
constexpr Duration node_down_time = 3 * heartbeat_ttl;

bool serves(const Instance& instance, Duration at, Duration since = {}) {
    return at < instance.stop_order && std::ranges::any_of(
                                           instance.processes,
                                           [&](const Process& one) {
                                               return one.start + since <= at && at < one.end &&
                                                      one.task == "main";
                                           });
}

bool is_starting(const Instance& instance, Duration at) {
    return at < instance.stop_order && std::ranges::any_of(
                                           instance.processes,
                                           [&](const Process& one) {
                                               return one.start <= at && at - handover < one.end &&
                                                      one.task == "prestart";
                                           });
}

// No guarantee covers a late kill, or a poststop task beyond its attempts. But "a restarted agent
// counts restart attempts anew", and "repeats a `shutdown_delay` that had not ended" (failures.md).
// The instance must have an order to stop.
Duration holds_name_until(const Job& job, const Instance& instance) {
    const Duration stop_time = job.shutdown_delay + job.kill_timeout + handover;
    Duration limit = instance.stop_order + stop_time;
    for (const Duration start : instance.agent_starts) {
        if (start <= limit) limit = std::max(limit, start + stop_time);
    }
    Duration end{};
    std::size_t runs = 0;
    for (const Process& process : instance.processes) {
        if (process.task != "poststop" && process.end > limit) return limit;
        const auto new_agents = std::ranges::count_if(instance.agent_starts, [&](Duration start) {
            return instance.stop_order <= start && start <= process.start;
        });
        const std::size_t runs_max =
            static_cast<std::size_t>(1 + new_agents) * (1 + poststop_attempts);
        if (process.task == "poststop" && ++runs > runs_max) break;
        end = std::max(end, process.end);
    }
    return end;
}

// One moment of a job's life.
class JobSample {
public:
    JobSample(const Job& job, const JobRecord& record, const Order& order, Duration at)
        : job_{job}, record_{record}, order_{order}, at_{at} {
        for (const Instance& instance : record.instances) {
            if (serves(instance, at)) serving_.push_back(&instance);
        }
    }

    // Both return nothing if the job is not short. Each missing instance needs its own reason.
    [[nodiscard]] std::optional<Reason> lack_of_instances() const {
        if (serving_.size() >= order_.count) return std::nullopt;
        std::map<std::uint64_t, Reason> held;
        for (const Instance& instance : record_.instances) {
            const Reason reason = hold_of(instance);
            if (reason != Reason::none && instance.index < order_.count)
                held[instance.index] = std::max(held[instance.index], reason);
        }
        for (const Instance& instance : record_.instances) {
            if (is_starting(instance, at_) && instance.index < order_.count)
                held[instance.index] = Reason::unavoidable;
        }
        for (const Instance* const instance : serving_) held.erase(instance->index);
        if (held.size() < order_.count - serving_.size()) return Reason::none;
        return std::ranges::max_element(held, {}, [](const auto& one) { return one.second; })
            ->second;
    }

    [[nodiscard]] std::optional<Reason> lack_of_version() const {
        const auto is_current = [&](const Instance* one) {
            return one->revision == order_.revision;
        };
        if (std::ranges::any_of(serving_, is_current)) return std::nullopt;
        const Reason reason = lack_of_instances().value_or(Reason::none);
        if (serving_.empty()) return reason;
        const auto starts = [&](const Instance& one) {
            return is_current(&one) && is_starting(one, at_);
        };
        if (std::ranges::any_of(record_.instances, starts)) return Reason::unavoidable;
        // "A canary or a surge runs beside the allocation of its name", and uses no budget.
        if (job_.canary > 0 || job_.max_surge > 0) return Reason::none;
        const auto healthy =
            static_cast<std::uint64_t>(std::ranges::count_if(serving_, [&](const auto* one) {
                return serves(*one, at_, min_healthy_time + handover);
            }));
        const bool is_budget_used = healthy + job_.max_parallel <= order_.count;
        return reason <= Reason::unavoidable && is_budget_used ? Reason::budget : reason;
    }

private:
    // A hold explains the shortage until a successor can have started.
    [[nodiscard]] Reason hold_of(const Instance& instance) const {
        const Duration earlier = at_ - handover;
        const bool runs_again = std::ranges::any_of(instance.processes, [&](const Process& one) {
            return instance.crash < one.start && one.start <= at_;
        });
        if (instance.crash <= at_ && !runs_again) {
            // A lost instance is replaced when its node is down, with or without the guarantee.
            const bool was_stopped =
                instance.stop_order <= instance.crash || order_.at >= instance.crash - handover;
            if (earlier >= instance.crash + node_down_time) return Reason::none;
            return was_stopped ? Reason::node_not_down : Reason::unavoidable;
        }
        const bool holds = instance.stop_order <= at_ && earlier < holds_name_until(job_, instance);
        return holds ? Reason::name_held : Reason::none;
    }

    const Job& job_;
    const JobRecord& record_;
    const Order& order_;
    Duration at_;
    std::vector<const Instance*> serving_;
};

}  // namespace

Duration Shortage::total() const {
    return std::accumulate(by_reason.begin(), by_reason.end(), Duration{});
}

Shortage shortage_of(const Job& job, const JobRecord& record, Measure measure, Duration end) {
    Shortage shortage;
    for (Duration at{}; at < end; at += tick) {
        const auto next = std::ranges::upper_bound(record.orders, at, {}, &Order::at);
        if (next == record.orders.begin() || std::prev(next)->count == 0) continue;
        const JobSample moment{job, record, *std::prev(next), at};
        const auto reason =
            measure == Measure::instances ? moment.lack_of_instances() : moment.lack_of_version();
        if (!reason) continue;
        shortage.by_reason.at(static_cast<std::size_t>(*reason)) += tick;
        if (reason != Reason::none) continue;
        if (shortage.unexplained.empty() || shortage.unexplained.back().to != at)
            shortage.unexplained.push_back({at, at});
        shortage.unexplained.back().to = at + tick;
    }
    return shortage;
}

}  // namespace drover::sim::downtime
