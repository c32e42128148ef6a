// The words of format sim/1 and what they stand for, in one table each, for reader and reports.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

template <class T>
using Word = std::pair<std::string_view, T>;

inline constexpr std::array family_words{
    Word<Family>{"loss", Family::loss},
    Word<Family>{"dup", Family::duplicate},
    Word<Family>{"delay", Family::delay},
    Word<Family>{"reorder", Family::reorder},
    Word<Family>{"partition", Family::partition},
    Word<Family>{"pause", Family::pause},
    Word<Family>{"crash", Family::crash},
    Word<Family>{"crash-after-append", Family::crash_after_append},
    Word<Family>{"crash-in-write", Family::crash_in_write},
    Word<Family>{"node-loss", Family::node_loss},
    Word<Family>{"agent-crash", Family::agent_crash},
    Word<Family>{"task-exit", Family::task_exit},
    Word<Family>{"one-entry-messages", Family::one_entry_messages},
    Word<Family>{"tiny-inflight", Family::tiny_inflight},
    Word<Family>{"small-snapshots", Family::small_snapshots},
    Word<Family>{"snapshot-parts", Family::snapshot_parts},
    Word<Family>{"slow-disk", Family::slow_disk},
    Word<Family>{"slow-plans", Family::slow_plans},
    Word<Family>{"slow-steps", Family::slow_steps},
    Word<Family>{"plain-elections", Family::plain_elections},
    Word<Family>{"eager-appends", Family::eager_appends},
    Word<Family>{"early-apply", Family::early_apply},
    Word<Family>{"membership", Family::membership},
    Word<Family>{"followers-plan", Family::followers_plan},
    Word<Family>{"move", Family::move},
    Word<Family>{"distance", Family::distance},
    Word<Family>{"drain", Family::drain},
    Word<Family>{"eligibility", Family::eligibility},
    Word<Family>{"scale", Family::scale},
    Word<Family>{"revert", Family::revert},
    Word<Family>{"dispatch", Family::dispatch},
    Word<Family>{"garbage", Family::garbage},
    Word<Family>{"engine-restart", Family::engine_restart},
    Word<Family>{"full-disk", Family::full_disk},
    Word<Family>{"template-change", Family::template_change},
    Word<Family>{"rack-loss", Family::rack_loss},
    Word<Family>{"datacenter-loss", Family::datacenter_loss},
    Word<Family>{"slow-cleanups", Family::slow_cleanups},
    Word<Family>{"task-requests", Family::task_requests},
    Word<Family>{"node-garbage", Family::node_garbage},
    Word<Family>{"snapshot-damage", Family::snapshot_damage},
    Word<Family>{"disk-errors", Family::disk_errors},
    Word<Family>{"key-rotation", Family::key_rotation},
    Word<Family>{"key-file", Family::key_file},
    Word<Family>{"vault-outage", Family::vault_outage},
    Word<Family>{"consul-outage", Family::consul_outage},
    Word<Family>{"clock-jump", Family::clock_jump},
    Word<Family>{"clock-drift", Family::clock_drift},
    Word<Family>{"suspend", Family::suspend},
    Word<Family>{"torn", Family::torn},
    Word<Family>{"rot", Family::rot},
    Word<Family>{"misdirect", Family::misdirect},
    Word<Family>{"lost-write", Family::lost_write},
    Word<Family>{"fsync-lie", Family::fsync_lie},
    Word<Family>{"wipe", Family::wipe},
    Word<Family>{"disk-swap", Family::disk_swap},
    Word<Family>{"disk-rollback", Family::disk_rollback},
    Word<Family>{"disk-stall", Family::disk_stall},
    Word<Family>{"server-disk-full", Family::server_disk_full},
    Word<Family>{"filter", Family::filter},
    Word<Family>{"replay", Family::replay},
    Word<Family>{"clog", Family::clog},
    Word<Family>{"bandwidth", Family::bandwidth},
    Word<Family>{"partial-partition", Family::partial_partition},
    Word<Family>{"wire", Family::wire},
};

inline constexpr std::array outage_words{
    Word<Outage>{"down", Outage::down},     Word<Outage>{"no-leader", Outage::no_leader},
    Word<Outage>{"flaky", Outage::flaky},   Word<Outage>{"data-loss", Outage::data_loss},
    Word<Outage>{"sealed", Outage::sealed},
};

inline constexpr std::array change_mode_words{
    Word<ChangeMode>{"restart", ChangeMode::restart},
    Word<ChangeMode>{"signal", ChangeMode::signal},
    Word<ChangeMode>{"script", ChangeMode::script},
};

inline constexpr std::array persist_words{
    Word<Persist>{"any", Persist::any},
    Word<Persist>{"none", Persist::none},
    Word<Persist>{"all", Persist::all},
};

inline constexpr std::array class_words{
    Word<Class>{"pass", Class::pass},
    Word<Class>{"safety", Class::safety},
    Word<Class>{"liveness", Class::liveness},
    Word<Class>{"vacuous", Class::vacuous},
    Word<Class>{"non-deterministic", Class::nondeterministic},
    Word<Class>{"budget", Class::budget},
    Word<Class>{"crash", Class::crash},
};

template <class T, std::size_t Size>
constexpr const T* find_word(const std::array<Word<T>, Size>& words, std::string_view word) {
    for (const auto& [name, value] : words) {
        if (name == word) return &value;
    }
    return nullptr;
}

template <class T, std::size_t Size>
constexpr std::string_view word_of(const std::array<Word<T>, Size>& words, T value) {
    for (const auto& [name, one] : words) {
        if (one == value) return name;
    }
    return "";
}

template <class T, std::size_t Size>
std::vector<std::string> names_of(const std::array<Word<T>, Size>& words) {
    std::vector<std::string> names;
    for (const auto& [name, value] : words) names.emplace_back(name);
    return names;
}

}  // namespace drover::sim
